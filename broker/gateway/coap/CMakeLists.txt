add_room(coap
  SOURCES clients/device_client.cc clients/observer.cc clients/publisher.cc clients/reader.cc
          codec/content_format.cc codec/message.cc codec/problem.cc codec/request.cc
          codec/response.cc common/recent_requests.cc device/device.cc device/device_blocks.cc
          device/exchange.cc device/outbox.cc device/transfers.cc routes.cc server.cc
          common/kept_logins.cc clients/fetcher.cc common/observe_numbers.cc
  HEADERS clients/device_client.h clients/observer.h clients/publisher.h clients/reader.h
          clients/session_remover.h codec/block.h codec/content_format.h codec/message.h
          codec/problem.h codec/request.h codec/response.h common/context.h common/probe.h
          common/recent_requests.h common/settings.h device/address_proof.h device/device.h
          device/exchange.h device/observation.h device/outbox.h device/transfers.h routes.h
          server.h clients/login_checker.h common/kept_logins.h clients/fetcher.h
          common/observe_numbers.h
  MAY_USE base mqtt front client gateway
  PACKAGES fmt::fmt)
