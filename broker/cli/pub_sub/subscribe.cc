// This file implements `godwit sub`.
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <deque>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "broker/cli/pub_sub/session.h"
#include "broker/client/messages/history_message.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::cli {
namespace {

// Within one turn, output is buffered up to this size before it is written.
constexpr std::size_t kTextBytesMax = std::size_t{64} << 10U;
// Live messages may arrive between retained messages. After the first live message, --retained-only
// waits this long for each further retained message.
constexpr Duration kRetainedPause = std::chrono::seconds(1);
// The topics of retained messages that wait to be removed take at most this many bytes.
constexpr std::size_t kRemovalBytesMax = std::size_t{256} << 20U;
// At the end the program waits this long for the next removal to be acknowledged.
constexpr Duration kRemovalWait = std::chrono::seconds(30);

bool output_is_file() {
  struct stat state{};
  return ::fstat(STDOUT_FILENO, &state) == 0 && S_ISREG(state.st_mode);
}

class Subscriber final : public PubSubSession {
 public:
  explicit Subscriber(const SubCommand& command)
      : PubSubSession("sub", command.connection),
        command_(command),
        warns_of_line_end_(command.format.is_payload_line() && output_is_file()) {}

  int run() {
    const Instant deadline = command_.timeout ? add_saturating(now(), *command_.timeout) : kNever;
    if (connect(deadline) && ask()) {
      while (!done_ && now() < deadline && turn(std::min(deadline, retained_until_))) {
        write();
        send_removals();
        if (now() >= retained_until_) {
          end();
        }
      }
    }
    write();
    // The command has not finished, failed or been interrupted, so it has timed out.
    if (!done_ && !failed() && !interrupted() && now() >= deadline) {
      set_exit_code(kExitTimeout);
    }
    finish_removals();
    return finish();
  }

 private:
  using Time = std::chrono::system_clock::time_point;

  // Sends UNSUBSCRIBE and SUBSCRIBE as needed. Returns false after it has reported an error.
  bool ask() {
    if (!command_.unsubscribe.empty()) {
      std::vector<mqtt::TopicFilter> filters;
      filters.reserve(command_.unsubscribe.size());
      for (const std::string& filter : command_.unsubscribe) {
        filters.push_back(mqtt::TopicFilter::from_checked(filter));
      }
      if (!taken(client().unsubscribe(filters, now()))) {
        return false;
      }
    }
    if (command_.topics.empty()) {
      return true;
    }
    std::vector<mqtt::FilterRequest> requests;
    for (const std::string& topic : command_.topics) {
      mqtt::FilterRequest request{mqtt::TopicFilter::from_checked(topic), {.qos = command_.qos}};
      if (command_.retained == RetainedChoice::kNoRetained) {
        request.options.retain_handling = mqtt::RetainHandling::kDoNotSend;
      }
      request.options.retain_as_published = command_.retain_as_published;
      requests.push_back(request);
    }
    const bool wants_marks =
        command_.reads_history && mqtt::is_v5(command_.connection.settings.version);
    return taken(client().subscribe(requests, command_.subscription_identifier, now(),
                                    wants_marks ? client::properties_for_marks() : Bytes()));
  }

  bool taken(const Result<mqtt::PacketId, client::RequestError>& id) {
    if (!id) {
      report(fmt::format("cannot subscribe: {}", client::request_error_text(id.error())));
    }
    return id.has_value();
  }

  void explained(std::string_view reason) override { reason_ = ", " + std::string(reason); }

  void subscribed(mqtt::PacketId, ByteView reason_codes) override {
    std::size_t refusals = 0;
    for (std::size_t i = 0; i < reason_codes.size(); ++i) {
      const auto code = static_cast<mqtt::ReasonCode>(reason_codes[i]);
      if (is_error(code)) {
        ++refusals;
        report(fmt::format("the broker refused the subscription to `{}`: {}{}", command_.topics[i],
                           reason_code_name(code), std::exchange(reason_, {})));
      }
    }
    if (refusals == reason_codes.size() || command_.exit_after_subscribe) {
      end();
    }
  }

  void unsubscribed(mqtt::PacketId, ByteView) override {
    if (command_.topics.empty()) {
      end();
    }
  }

  void message(const mqtt::Publish& packet) override {
    if (!command_.reads_history) {
      take(packet, std::chrono::system_clock::now());
    } else if (auto past = client::read_history_message(packet); past.original) {
      past.original->properties = packet.properties;  // They have the position.
      take(*past.original, past.time_milliseconds
                               ? Time(std::chrono::milliseconds(*past.time_milliseconds))
                               : std::chrono::system_clock::now());
    }
  }

  void take(const mqtt::Publish& message, Time time) {
    if (done_ || (command_.retained == RetainedChoice::kNoRetained && message.retain)) {
      return;
    }
    if (command_.retained == RetainedChoice::kOnlyRetained) {
      if (!message.retain) {
        retained_until_ = std::min(retained_until_, now() + kRetainedPause);
        return;
      }
      if (retained_until_ != kNever) {
        retained_until_ = now() + kRetainedPause;
      }
    }
    if (is_filtered_out(message.topic)) {
      return;
    }
    // An empty message with RETAIN is the echo of a removal.
    if (command_.remove_retained && message.retain && !message.payload.empty()) {
      queue_removal(message.topic.text());
    }
    print(message, time);
    if (++count_ == command_.count) {
      end();
    }
  }

  [[nodiscard]] bool is_filtered_out(mqtt::TopicName topic) const {
    return std::ranges::any_of(command_.filter_out, [&](const std::string& filter) {
      return mqtt::matches(mqtt::TopicFilter::from_checked(filter), topic);
    });
  }

  void print(const mqtt::Publish& message, Time time) {
    constexpr std::uint64_t kSteps = 1'000'000;
    if (command_.printed_percent < 100 && static_cast<double>(chance().next_u64() % kSteps) >=
                                              command_.printed_percent / 100 * kSteps) {
      return;
    }
    if (!command_.format.append_to(text_, message, time)) {
      warn(fmt::format("the payload of a message to `{}` is not JSON", message.topic.text()));
    }
    if (warns_of_line_end_ && mqtt::find_invalid_utf8(as_text(message.payload))) {
      warns_of_line_end_ = false;
      warn("a line end is added behind this binary payload; -N leaves it out");
    }
    // --debug writes its lines at once, so the message is written now to keep the order.
    if (text_.size() >= kTextBytesMax || command_.connection.debug) {
      write();
    }
  }

  void queue_removal(std::string_view topic) {
    if (removal_bytes_ + topic.size() > kRemovalBytesMax) {
      report("too many retained messages wait to be removed; run the command again");
      return end();
    }
    removal_bytes_ += sizeof(std::string) + topic.size();
    removals_.emplace_back(topic);
  }

  // Sends as many removals as the window and the network accept now.
  void send_removals() {
    while (!removals_.empty() && client().online()) {
      const std::string& topic = removals_.front();
      const auto id =
          client().publish({.topic = mqtt::TopicName::from_checked(topic),
                            .payload = {},
                            .properties = {},
                            .message_expiry_interval = std::nullopt,
                            .qos = std::min(mqtt::Qos::kAtLeastOnce, client().offer().maximum_qos),
                            .retain = true},
                           now());
      if (!id && client::is_passing(id.error())) {
        return;
      }
      if (!id) {
        report(fmt::format("cannot remove the retained message of `{}`: {}", topic,
                           client::request_error_text(id.error())));
      }
      removal_bytes_ -= sizeof(std::string) + topic.size();
      removals_.pop_front();
    }
  }

  void published(mqtt::PacketId, mqtt::ReasonCode reason) override {
    removals_until_ = now() + kRemovalWait;
    if (is_error(reason)) {
      report(fmt::format("the broker refused to remove a retained message: {}",
                         reason_code_name(reason)));
    }
  }

  // Every message that was printed is removed before the program ends.
  void finish_removals() {
    done_ = true;
    removals_until_ = now() + kRemovalWait;
    const auto unfinished = [this] { return removals_.size() + client().in_flight(); };
    send_removals();
    while (unfinished() > 0 && client().online() && !interrupted() && now() < removals_until_ &&
           turn(removals_until_)) {
      send_removals();
    }
    if (unfinished() > 0) {
      report(fmt::format("{} retained messages may not have been removed", unfinished()));
    }
  }

  // Stops taking messages. Disconnects at once, so that the broker sends no more, unless removals
  // are still in progress.
  void end() {
    done_ = true;
    if (removals_.empty() && client().in_flight() == 0) {
      client().disconnect();
    }
  }

  void write() {
    if (text_.empty()) {
      return;
    }
    const bool written = std::fwrite(text_.data(), 1, text_.size(), stdout) == text_.size();
    if ((!written || std::fflush(stdout) != 0) && !std::exchange(has_failed_, true)) {
      report("cannot write to standard output: " + std::generic_category().message(errno));
      end();
    }
    text_.clear();
  }

  const SubCommand& command_;
  bool warns_of_line_end_;
  std::string text_;
  std::string reason_;                // The broker explains its first refusal with this.
  std::deque<std::string> removals_;  // Topics whose removal has not been sent yet.
  std::size_t removal_bytes_ = 0;
  Instant removals_until_ = kNever;
  std::uint64_t count_ = 0;
  Instant retained_until_ = kNever;  // --retained-only stops waiting at this time.
  bool done_ = false;
  bool has_failed_ = false;
};

}  // namespace

int run_command(const SubCommand& command) { return Subscriber(command).run(); }

}  // namespace godwit::cli
