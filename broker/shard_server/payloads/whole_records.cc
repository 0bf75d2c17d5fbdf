#include "broker/shard_server/payloads/whole_records.h"

#include <map>
#include <string>

#include "broker/records/message_record.h"
#include "broker/shard/store/payload_rows.h"

namespace godwit::shard_server {
namespace {

class AnswerCompleter {
 public:
  explicit AnswerCompleter(const storage::Reader& rows) : rows_(rows) {}

  template <class Kind>
  Result<void> operator()(Kind& answer) {
    if constexpr (requires { answer.record; }) {
      if (answer.record.size() > 0 && records::ref_in(as_bytes(answer.record))) {
        const Result<SharedText>& record = whole(answer.record);
        if (!record) {
          return fail(record.error());
        }
        answer.record = *record;
      }
    }
    return {};
  }

 private:
  const Result<SharedText>& whole(std::string_view record) {
    const auto found = made_.find(record);
    return (found != made_.end() ? found : made_.emplace(record, whole_record(rows_, record)).first)
        ->second;
  }

  const storage::Reader& rows_;
  std::map<std::string, Result<SharedText>, std::less<>> made_;
};

}  // namespace

Result<SharedText> whole_record(const storage::Reader& rows, std::string_view record) {
  const auto found = records::ref_in(as_bytes(record));
  if (!found) {
    return SharedText(record);
  }
  const records::PayloadRef& ref = *found;
  const Bytes head = records::head_of_whole(as_bytes(record));
  Result<Bytes> bytes;
  const SharedText whole(head.size() + ref.size, [&](char* to) {
    to += as_text(head).copy(to, head.size());
    for (std::uint32_t piece = 0; piece < ref.pieces() && bytes; ++piece) {
      bytes = shard::read_piece(rows, ref, piece);
      to += bytes ? as_text(*bytes).copy(to, bytes->size()) : 0;
    }
  });
  return bytes ? Result<SharedText>(whole) : fail(bytes.error());
}

Result<void> make_whole(const storage::Reader& rows, records::Answers& answers) {
  AnswerCompleter completer(rows);
  for (records::Answers::One& one : answers.all) {
    if (auto done = std::visit(completer, one.answer); !done) {
      return done;
    }
  }
  return {};
}

}  // namespace godwit::shard_server
