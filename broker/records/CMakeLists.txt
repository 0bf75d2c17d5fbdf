add_room(records
  SOURCES command_codec.cc command_reader.cc command_writer.cc error.cc keys.cc member_report.cc
          message_record.cc packed_rows.cc peer_batch_reader.cc peer_batch_writer.cc row_codec.cc
  HEADERS command.h command_codec.h command_proto.h error.h field_reader.h group_list.h ids.h keys.h
          member_report.h message_record.h node_status.h packed.h peer_batch.h peer_batch_codec.h
          proto_bytes.h row.h row_codec.h session_event.h shard_mail.h
  MAY_USE base mqtt proto)
