add_room(records
  SOURCES error.cc member_report.cc message_record.cc payload_ref.cc commands/itinerary.cc commands/cutoff.cc
          shard_mail.cc commands/dead_letter.cc
          commands/command_codec.cc commands/command_reader.cc commands/command_writer.cc
          peers/answer_writer.cc peers/outline.cc peers/peer_batch_reader.cc peers/peer_batch_writer.cc
          rows/keys.cc rows/packed_rows.cc rows/row_codec.cc rows/session_rows.cc
  HEADERS error.h group_list.h ids.h member_report.h message_record.h payload_ref.h commands/cutoff.h
          session_event.h shard_mail.h commands/itinerary.h
          commands/dead_letter.h commands/delay.h commands/history_read.h
          commands/command.h commands/command_codec.h commands/command_proto.h
          peers/command_check.h peers/group_hint.h peers/node_status.h peers/outline.h peers/witness.h
          peers/peer_batch.h peers/peer_batch_codec.h peers/outage.h peers/answer_writer.h
          protobuf/field_reader.h protobuf/proto_bytes.h protobuf/scratch.h
          rows/keys.h rows/packed.h rows/row.h rows/row_codec.h
  MAY_USE base mqtt access proto)
