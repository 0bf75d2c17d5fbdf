#include "broker/shard/store/payload_rows.h"

#include <fmt/core.h>

#include "base/encoding/big_endian.h"
#include "base/encoding/crc32c.h"
#include "base/encoding/hex.h"
#include "storage/seal.h"

namespace godwit::shard {
namespace {

using records::PayloadRef;
using storage::Table;

constexpr std::byte kPayloadLetter{'P'};

Bytes head_key(const PayloadRef& ref) {
  Bytes key{kPayloadLetter};
  records::append_ref(key, ref);
  return key;
}

Bytes piece_key(const PayloadRef& ref, std::uint32_t piece) {
  Bytes key = head_key(ref);
  put_big_endian(key, piece, 4);
  return key;
}

void put_sealed(Table table, ByteView key, ByteView bytes, storage::Batch& batch) {
  Bytes value;
  value.reserve(bytes.size() + storage::kSealBytes);
  append(value, bytes);
  storage::seal(key, value);
  batch.put(table, key, value);
}

bool says_whole(ByteView key, ByteView value) {
  const auto head = storage::unseal(key, value);
  return head && head->size() == 1 && head->front() == std::byte{1};
}

std::unexpected<Error> lost_row(ByteView key) {
  return fail(
      Error{fmt::format("the row {} of a large payload is missing or damaged", to_hex(key))});
}

}  // namespace

bool PayloadWriter::add(const PayloadRef& ref, ByteView bytes, storage::Batch& batch) {
  if (pieces_ >= ref.pieces() || bytes.size() != ref.size_of(pieces_)) {
    return false;
  }
  const std::uint32_t checksum = crc32c(bytes, checksum_);
  const bool is_last = pieces_ + 1 == ref.pieces();
  if (is_last && checksum != ref.checksum) {
    return false;
  }
  if (pieces_ == 0 || is_last) {
    put_sealed(Table::kNode, head_key(ref), std::array{static_cast<std::byte>(is_last)}, batch);
  }
  put_sealed(Table::kPayload, piece_key(ref, pieces_++), bytes, batch);
  checksum_ = checksum;
  return true;
}

void remove_payload(const PayloadRef& ref, storage::Batch& batch) {
  batch.remove(Table::kNode, head_key(ref));
  for (std::uint32_t piece = 0; piece < ref.pieces(); ++piece) {
    batch.remove(Table::kPayload, piece_key(ref, piece));
  }
}

Result<Bytes> read_piece(const storage::Reader& rows, const PayloadRef& ref, std::uint32_t piece) {
  const Bytes key = piece_key(ref, piece);
  auto row = rows.get(Table::kPayload, key);
  if (!row) {
    return fail(Error{row.error().text});
  }
  const auto bytes = *row ? storage::unseal(key, **row) : std::nullopt;
  if (!bytes || bytes->size() != ref.size_of(piece)) {
    return lost_row(key);
  }
  (*row)->resize(bytes->size());
  return **std::move(row);
}

Result<void> check_payload(const storage::Reader& rows, const PayloadRef& ref) {
  const Bytes key = head_key(ref);
  const auto row = rows.get(Table::kNode, key);
  if (!row) {
    return fail(Error{row.error().text});
  }
  return *row && says_whole(key, **row) ? Result<void>() : lost_row(key);
}

Result<std::map<PayloadRef, bool>> list_payloads(const storage::Reader& rows) {
  std::map<PayloadRef, bool> all;
  const auto cursor = rows.scan(Table::kNode, storage::with_prefix(std::array{kPayloadLetter}));
  while (true) {
    const auto row = cursor->next();
    if (!row) {
      return fail(Error{row.error().text});
    }
    if (!*row) {
      return all;
    }
    if (const auto ref = records::read_ref((*row)->key.subspan(1))) {
      all.emplace(*ref, says_whole((*row)->key, (*row)->value));
    }
  }
}

}  // namespace godwit::shard
