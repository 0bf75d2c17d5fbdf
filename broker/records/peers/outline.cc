#include "broker/records/peers/outline.h"

namespace godwit::records {

void append_change(std::string& changes, const OutlineChange& change) {
  const auto put = [&](std::uint64_t number, unsigned bytes) {
    while (bytes-- > 0) {
      changes.push_back(static_cast<char>(number >> (8U * bytes)));
    }
  };
  put(static_cast<std::uint64_t>(change.kind), 1);
  if (change.kind == OutlineChange::Kind::kRetain) {
    put(to_milliseconds(change.time), 8);
  } else {
    put(change.tenant.value(), 4);
    put(change.text.size(), 4);
  }
  changes += change.text;
}

bool for_each_change(std::string_view changes,
                     const std::function<void(const OutlineChange&)>& visit) {
  BigEndianReader reader(as_bytes(changes));
  while (reader.left() > 0) {
    OutlineChange change{.kind = static_cast<OutlineChange::Kind>(reader.number(1))};
    if (change.kind == OutlineChange::Kind::kRetain) {
      change.time = from_milliseconds(reader.number(8));
      const std::size_t begin = reader.offset();
      if (!reader.ok() || !take_record(reader)) {
        return false;
      }
      change.text = changes.substr(begin, reader.offset() - begin);
    } else {
      change.tenant = TenantId(static_cast<std::uint32_t>(reader.number(4)));
      change.text = as_text(reader.run(reader.number(4)));
    }
    if (!reader.ok() || change.kind > OutlineChange::Kind::kRetain) {
      return false;
    }
    visit(change);
  }
  return true;
}

void add_refs_of_changes(std::string_view changes, PayloadRefs& refs) {
  for_each_change(changes, [&](const OutlineChange& change) {
    if (change.kind == OutlineChange::Kind::kRetain) {
      add_refs(change.text, refs);
    }
  });
}

}  // namespace godwit::records
