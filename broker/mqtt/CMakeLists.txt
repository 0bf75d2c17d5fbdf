add_room(mqtt
  SOURCES frame.cc message.cc
          codec/decoder.cc codec/encoder.cc codec/packet.cc codec/properties.cc codec/publish_parts.cc codec/read_fields.cc
          codec/decode/ack.cc codec/decode/connect.cc codec/decode/disconnect.cc
          codec/decode/publish.cc codec/decode/subscribe.cc
          codec/encode/connect.cc codec/encode/publish.cc codec/encode/tailored_publish.cc
          text/history.cc text/topic.cc text/utf8.cc
          types/property.cc types/reason_code.cc types/types.cc
  HEADERS frame.h message.h
          codec/cursor.h codec/decoder.h codec/encoder.h codec/packet.h codec/packet_writer.h
          codec/properties.h codec/publish_parts.h codec/read_fields.h codec/subscription_byte.h codec/writer.h
          codec/encode/tailored_publish.h
          text/connector_names.h text/connector_terms.h text/gateway_names.h text/gateway_terms.h
          text/user_name.h
          text/history.h text/part.h text/queue_prefix.h text/tenant_names.h text/topic.h text/topic_fault.h text/utf8.h
          types/error.h types/limits.h types/property.h types/reason_code.h types/share_strategy.h
          types/types.h
  MAY_USE base)
