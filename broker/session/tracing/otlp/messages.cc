#include "broker/session/tracing/otlp/messages.h"

#include <algorithm>

#include "proto/otlp/v1/export.pb.h"

namespace godwit::otlp {
namespace {

template <class Holder>
v1::Attribute::Value& add_attribute(Holder& to, const char* key) {
  v1::Attribute& attribute = *to.add_attributes();
  attribute.set_key(key);
  return *attribute.mutable_value();
}

// The names of attributes follow OpenTelemetry's conventions for messaging.
void write_span(const session::Span& span, Duration origin, v1::Span& to) {
  const auto since_1970 = [&](Instant time) {
    return static_cast<std::uint64_t>((origin + time.time_since_epoch()).count());
  };
  const bool is_publish = span.kind == session::Span::Kind::kPublish;
  to.set_trace_id(std::string(as_text(span.parent.trace)));
  to.set_span_id(std::string(as_text(span.id)));
  if (span.parent.span != session::TraceParent().span) {
    to.set_parent_span_id(std::string(as_text(span.parent.span)));
  }
  to.set_trace_state(span.trace_state);
  to.set_name(is_publish ? "publish" : "deliver");
  to.set_kind(is_publish ? v1::Span::KIND_CONSUMER : v1::Span::KIND_PRODUCER);
  to.set_begin_nanoseconds_since_1970(since_1970(span.begin));
  to.set_end_nanoseconds_since_1970(since_1970(span.end));
  add_attribute(to, "messaging.system").set_text("mqtt");
  add_attribute(to, "messaging.operation.name").set_text(to.name());
  add_attribute(to, "messaging.destination.name").set_text(span.topic);
  add_attribute(to, "messaging.client.id").set_text(span.client_id);
  add_attribute(to, "messaging.message.body.size")
      .set_number(static_cast<std::int64_t>(span.payload_bytes));
  add_attribute(to, "messaging.mqtt.qos").set_number(span.qos);
  for (const auto& [stage, time] : span.stages) {
    v1::Span::Event& event = *to.add_events();
    event.set_name(std::string(name_of_stage(stage)));
    event.set_nanoseconds_since_1970(since_1970(time));
  }
  if (span.is_unacknowledged) {
    to.mutable_status()->set_code(v1::Span::Status::CODE_ERROR);
    to.mutable_status()->set_message("The connection has ended before the acknowledgement.");
  }
}

}  // namespace

std::string write_request(const Service& service, std::span<const session::Span> spans,
                          Duration origin) {
  v1::ExportRequest request;
  auto& resource = *request.mutable_resource_spans()->mutable_resource();
  add_attribute(resource, "service.name").set_text(service.name);
  add_attribute(resource, "service.version").set_text(service.version);
  add_attribute(resource, "service.instance.id").set_text(service.instance);
  auto& scope = *request.mutable_resource_spans()->mutable_scope_spans();
  scope.mutable_scope()->set_name("godwit");
  for (const session::Span& span : spans) {
    write_span(span, origin, *scope.add_spans());
  }
  return request.SerializeAsString();
}

Rejection read_response(const std::string& bytes, std::size_t sent) {
  v1::ExportResponse response;
  if (!response.ParseFromString(bytes)) {
    return {sent, "the response is no OTLP"};
  }
  const auto& partial = response.partial_success();
  return {static_cast<std::size_t>(std::clamp<std::int64_t>(partial.rejected_spans(), 0,
                                                            static_cast<std::int64_t>(sent))),
          partial.message()};
}

}  // namespace godwit::otlp
