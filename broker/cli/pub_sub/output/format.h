// MessageFormat says how `godwit sub` prints a message: by a format such as "%t %p", or as JSON.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::cli {

class MessageFormat {
 public:
  using Time = std::chrono::system_clock::time_point;

  // The default format prints the payload and a line end.
  MessageFormat() : parts_{{.field = 'p'}} {}
  // Parses a format. docs/operations/pub-sub.md lists the sequences, which are those of
  // mosquitto_sub. A line end follows each message. The error names the position of the mistake.
  [[nodiscard]] static Result<MessageFormat> parse(std::string_view text);
  // Returns the format that prints one JSON object per line (message_json).
  [[nodiscard]] static MessageFormat json();

  void omit_line_end() { ends_line_ = false; }
  // Prints each member of a JSON object on its own line.
  void indent_json() { is_pretty_ = true; }
  // Says whether the format prints the payload, a line end and nothing else.
  [[nodiscard]] bool is_payload_line() const;

  // Appends the message as it is to be printed. Times are printed in the local time zone. Returns
  // false and appends nothing if the format has %J and the payload is not JSON.
  bool append_to(std::string& out, const mqtt::Publish& message, Time received = {}) const;

 private:
  static constexpr char kText = '\0';
  static constexpr char kOwnJson = '{';

  struct Part {
    char field = kText;     // The letter after "%", or kText or kOwnJson.
    std::string text = {};  // The literal text for kText; the strftime letter for '@'.
    std::size_t width = 0;
    std::size_t width_max = std::string::npos;
    bool pads_right = false;
    bool pads_with_zeros = false;
  };

  void add_text(char letter);
  // These consume one sequence from `rest`, which begins after its "%" or "\". They return false if
  // there is no valid sequence.
  [[nodiscard]] bool take_field(std::string_view& rest);
  [[nodiscard]] bool take_escape(std::string_view& rest);
  [[nodiscard]] std::optional<std::string> value_of(const Part& part, const mqtt::Publish& message,
                                                    Time received) const;

  std::vector<Part> parts_;
  bool ends_line_ = true;
  bool is_pretty_ = false;
};

}  // namespace godwit::cli
