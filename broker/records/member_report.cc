#include "broker/records/member_report.h"

namespace godwit::records {

Bytes encode(const MemberReport& news) {
  Bytes bytes;
  put_big_endian(bytes, static_cast<std::uint64_t>(news.kind), 1);
  put_big_endian(bytes, news.shard.value(), 2);
  put_big_endian(bytes, news.window, 2);
  put_big_endian(bytes, static_cast<std::uint64_t>(news.strategy), 1);
  put_big_endian(bytes, news.finished, 4);
  put_big_endian(bytes, news.queue_messages_max, 4);
  put_big_endian(bytes, news.queue_bytes_max, 8);
  if (news.part.number() != 0 || news.when_full != WhenFull::kUnsaid) {
    put_big_endian(bytes, news.part.number(), 2);
    put_big_endian(bytes, static_cast<std::uint64_t>(news.when_full), 1);
  }
  return bytes;
}

std::optional<MemberReport> decode_member_report(ByteView payload) {
  BigEndianReader reader(payload);
  MemberReport news;
  const std::uint64_t kind = reader.number(1);
  news.shard = ShardId(static_cast<std::uint16_t>(reader.number(2)));
  news.window = static_cast<std::uint16_t>(reader.number(2));
  const std::uint64_t strategy = reader.number(1);
  news.finished = static_cast<std::uint32_t>(reader.number(4));
  news.queue_messages_max = static_cast<std::uint32_t>(reader.number(4));
  news.queue_bytes_max = reader.number(8);
  if (reader.left() > 0) {
    news.part = mqtt::Part::from_number(reader.number(2));
    news.when_full = to_when_full(reader.number(1));
  }
  const bool makes_sense = kind >= 1 &&
                           kind <= static_cast<std::uint64_t>(MemberReport::Kind::kEnded) &&
                           strategy <= static_cast<std::uint64_t>(mqtt::kShareStrategyLast);
  if (!reader.ok() || reader.left() > 0 || !makes_sense) {
    return std::nullopt;
  }
  news.kind = static_cast<MemberReport::Kind>(kind);
  news.strategy = static_cast<mqtt::ShareStrategy>(strategy);
  return news;
}

}  // namespace godwit::records
