add_room(admin
  SOURCES control.cc handlers.cc metrics_text.cc process_metrics.cc
  HEADERS control.h handlers.h metrics_text.h operations.h process_metrics.h readiness.h
  MAY_USE base
  PACKAGES nlohmann_json::nlohmann_json prometheus-cpp::core)
