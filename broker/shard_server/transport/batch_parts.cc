#include "broker/shard_server/transport/batch_parts.h"

#include <utility>

namespace godwit::transport {

Result<std::optional<ByteView>, BatchParts::Fault> BatchParts::join(std::uint16_t kind,
                                                                    ByteView part) {
  const auto is = [&](PartKind one) { return kind == static_cast<std::uint16_t>(one); };
  joined_ = {};
  // The start of a new peer batch means that the sender has abandoned any incomplete one.
  if (is(PartKind::kOnly) || is(PartKind::kFirst)) {
    begun_.emplace();
  }
  const bool is_known =
      is(PartKind::kOnly) || is(PartKind::kFirst) || is(PartKind::kNext) || is(PartKind::kLast);
  if (!is_known || !begun_) {
    begun_.reset();
    return fail(Fault::kOutOfOrder);
  }
  if (begun_->size() + part.size() > peer_batch_bytes_max_) {
    begun_.reset();
    return fail(Fault::kTooLong);
  }
  if (is(PartKind::kOnly)) {
    begun_.reset();
    return part;  // Nearly every peer batch has one part, and is not copied.
  }
  if (!is(PartKind::kLast)) {
    append(*begun_, part);
    return std::nullopt;
  }
  joined_ = *std::exchange(begun_, std::nullopt);
  BigEndianReader reader(part);
  const std::uint64_t length = reader.number(kLengthBytes);
  append(joined_, part.subspan(reader.offset()));
  if (joined_.size() != length) {
    return fail(Fault::kOutOfOrder);
  }
  return ByteView(joined_);
}

}  // namespace godwit::transport
