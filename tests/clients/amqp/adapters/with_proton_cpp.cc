// This adapter follows a plan with Proton C++ (README.md).

#include <algorithm>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <proton/connection.hpp>
#include <proton/connection_options.hpp>
#include <proton/container.hpp>
#include <proton/delivery.hpp>
#include <proton/message.hpp>
#include <proton/messaging_handler.hpp>
#include <proton/receiver_options.hpp>
#include <proton/sender_options.hpp>
#include <proton/source_options.hpp>
#include <proton/ssl.hpp>
#include <proton/target_options.hpp>
#include <proton/tracker.hpp>
#include <proton/types.hpp>
#include <string>

namespace {

using Json = nlohmann::json;
using Properties = std::map<std::string, std::string>;
const proton::symbol kRetain = "x-opt-retain";

void say(const Json& value) { std::cout << value << std::endl; }

proton::message message_of(const Json& fields) {
  proton::message message(fields.value("body", ""));
  if (fields.contains("to")) {
    message.to(fields["to"]);
  }
  if (fields.contains("content_type")) {
    message.content_type(fields["content_type"]);
  }
  if (fields.contains("reply_to")) {
    message.reply_to(fields["reply_to"]);
  }
  if (fields.contains("correlation_id")) {
    message.correlation_id(fields.value("correlation_id", ""));
  }
  if (fields.contains("retain")) {
    message.message_annotations().put(kRetain, true);
  }
  message.ttl(proton::duration(fields.value("ttl", 0)));
  for (const auto& [name, value] : fields.value("properties", Properties())) {
    message.properties().put(name, value);
  }
  return message;
}

Json fields_of(proton::message& message) {
  Properties properties;
  if (!message.properties().empty()) {
    proton::get(message.properties().value(), properties);
  }
  return {{"body", proton::coerce<std::string>(message.body())},
          {"to", message.to()},
          {"content_type", message.content_type()},
          {"reply_to", message.reply_to()},
          {"correlation_id", proton::to_string(message.correlation_id())},
          {"ttl", message.ttl().milliseconds()},
          {"properties", properties},
          {"retain", message.message_annotations().get(kRetain) == proton::value(true)},
          {"delivery_count", message.delivery_count()}};
}

class Adapter : public proton::messaging_handler {
 public:
  explicit Adapter(const Json& plan) : plan_(plan) {}

 private:
  [[nodiscard]] std::string text(const char* key) const { return plan_.value(key, ""); }

  void on_container_start(proton::container& container) override {
    proton::connection_options options;
    options.virtual_host("localhost");
    if (plan_.contains("certificate")) {
      const proton::ssl_certificate own(text("certificate"), text("key"));
      options.ssl_client_options({own, text("ca")}).sasl_allowed_mechs("EXTERNAL");
    } else {
      options.ssl_client_options({text("ca")}).user(text("user")).password(text("password"));
    }
    auto connection =
        proton::connection(container.connect("amqps://127.0.0.1:" + plan_["port"].dump(), options));
    plan_.contains("send") ? open_sender(connection) : open_receiver(connection);
  }

  void open_sender(proton::connection& connection) const {
    proton::sender_options options;
    if (plan_.contains("settled")) {
      options.delivery_mode(proton::delivery_mode::AT_MOST_ONCE);
    }
    if (!plan_.contains("address")) {
      options.target(proton::target_options().anonymous(true));
    }
    connection.open_sender(text("address"), options);
  }

  void open_receiver(proton::connection& connection) const {
    proton::source_options source;
    if (plan_.contains("durable")) {
      source.durability_mode(proton::source::UNSETTLED_STATE);
    }
    if (plan_.contains("never")) {
      source.expiry_policy(proton::source::NEVER);
    }
    if (plan_.contains("shared")) {
      source.capabilities({"shared"});
    }
    proton::receiver_options options;
    options.name(text("name")).source(source).auto_accept(false);
    if (plan_.contains("credit")) {
      options.credit_window(0);
    }
    connection.open_receiver(text("address"), options).add_credit(plan_.value("credit", 0U));
  }

  void on_sendable(proton::sender& sender) override {
    while (count_ < plan_["send"].size() && sender.credit() > 0) {
      sender.send(message_of(plan_["send"][count_++]));
    }
  }

  void on_receiver_open(proton::receiver& receiver) override {
    if (!receiver.source().address().empty()) {
      say("attached");
    }
  }

  void on_message(proton::delivery& delivery, proton::message& message) override {
    say(fields_of(message));
    const Json& outcomes = plan_["outcomes"];
    const std::string outcome = outcomes[std::min(count_++, outcomes.size() - 1)];
    proton::receiver receiver = delivery.receiver();
    if (outcome == "accepted") {
      delivery.accept();
    } else if (outcome == "released") {
      delivery.release();
    } else if (outcome == "modified") {
      delivery.modify();
    } else if (outcome == "rejected") {
      delivery.reject();
    }
    if (count_ == outcomes.size() && plan_.contains("end")) {
      text("end") == "close" ? receiver.close() : receiver.detach();
    }
  }

  void on_tracker_accept(proton::tracker& /*tracker*/) override { say("accepted"); }
  void on_tracker_reject(proton::tracker& /*tracker*/) override { say("rejected"); }
  void on_tracker_release(proton::tracker& /*tracker*/) override { say("released"); }
  void on_receiver_detach(proton::receiver& /*receiver*/) override { say("ended"); }
  void on_receiver_close(proton::receiver& /*receiver*/) override { say("ended"); }
  void on_error(const proton::error_condition& error) override {
    std::cerr << error << '\n';
    say("failed");
  }

  const Json& plan_;
  std::size_t count_ = 0;
};

}  // namespace

int main(int count, char** arguments) {
  const Json plan = Json::parse(arguments[count - 1]);
  Adapter adapter(plan);
  proton::container(adapter, plan.value("name", "")).run();
}
