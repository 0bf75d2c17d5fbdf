#include "broker/cli/pub_sub/output/format.h"

#include <gtest/gtest.h>

namespace godwit::cli {
namespace {

mqtt::Publish message_of(std::string_view payload) {
  mqtt::Publish message;
  message.topic = mqtt::TopicName::from_checked("a/b");
  message.payload = as_bytes(payload);
  message.qos = mqtt::Qos::kAtLeastOnce;
  message.retain = true;
  return message;
}

std::string printed(const MessageFormat& format, const mqtt::Publish& message) {
  std::string text;
  format.append_to(text, message);
  return text;
}

TEST(MessageFormat, prints_the_payload_by_default) {
  EXPECT_EQ(printed(MessageFormat(), message_of("hello")), "hello\n");
}

TEST(MessageFormat, fills_in_every_field) {
  const auto format = MessageFormat::parse("%t|%p|%x|%q|%r|%%|\\t\\n\\\\.");
  ASSERT_TRUE(format);
  EXPECT_EQ(printed(*format, message_of("h\x0F")), "a/b|h\x0F|680f|1|1|%|\t\n\\.\n");
}

TEST(MessageFormat, refuses_what_means_nothing_and_says_where) {
  for (const char* text : {"%", "%y", "a %", "\\", "\\x", "\\%", "%5", "%4097t",
                           "%99999999999999999999999t", "%.5000t", "%@", "%@%", "%{"}) {
    SCOPED_TRACE(text);
    EXPECT_FALSE(MessageFormat::parse(text));
  }
  EXPECT_TRUE(MessageFormat::parse("%t %y").error().text.starts_with("`%y` at 4 means nothing"));
}

// The time is in the middle of a year, so that its year is the same in every zone.
std::string printed_at_a_time(const char* text, const mqtt::Publish& message) {
  const MessageFormat::Time time{std::chrono::seconds(1'720'000'000) +
                                 std::chrono::microseconds(12)};
  std::string out;
  return MessageFormat::parse(text).value().append_to(out, message, time) ? out : "refused" + out;
}

TEST(MessageFormat, has_the_fields_of_mosquitto_sub) {
  Bytes list;
  mqtt::PropertiesWriter writer(list);
  writer.text(mqtt::PropertyId::kContentType, "x/y");
  writer.number(mqtt::PropertyId::kMessageExpiryInterval, 7);
  writer.pair("k", "1");
  writer.pair("k", "2");
  mqtt::Publish message = message_of("\xAB!");
  message.properties = mqtt::PropertiesView::from_checked(list);
  message.packet_id = mqtt::PacketId(5);
  EXPECT_EQ(printed_at_a_time("%l|%m|%X|%C|%E|%R|%P|%U|%@Y|%@N|%.4I", message),
            "2|5|AB21|x/y|7||k:1 k:2|1720000000.000012000|2024|000012000|2024\n");
  EXPECT_EQ(printed_at_a_time("[%5t][%-5t][%.1t][%03l][%05t][%-03l][%3p]", message),
            "[  a/b][a/b  ][a][002][  a/b][2  ][ \xAB!]\n");
  EXPECT_EQ(printed_at_a_time(R"(me@Y\0\e\r)", message), std::string("me@Y\0\x1B\r\n", 8));
}

TEST(MessageFormat, embeds_a_payload_only_if_it_is_json) {
  EXPECT_TRUE(printed_at_a_time("%J", message_of("{ \"a b\":\n [1, \"\\\" }\"] }"))
                  .ends_with(R"("payload":{"a b":[1,"\" }"]}})"
                             "\n"));
  for (const std::string_view payload :
       {std::string_view("text"), std::string_view("1,\"topic\":2"), std::string_view("1\0}", 3),
        std::string_view("\xEF\xBB\xBF{}")}) {
    EXPECT_EQ(printed_at_a_time("%t %J", message_of(payload)), "refused");
  }
  EXPECT_TRUE(printed_at_a_time("%j", message_of("\xFF")).ends_with("\"\xEF\xBF\xBD\"}\n"));
}

TEST(MessageFormat, indents_json_of_any_depth_in_bounded_space) {
  MessageFormat format = MessageFormat::parse("%J").value();
  format.indent_json();
  EXPECT_TRUE(
      printed(format, message_of("[1]")).ends_with(",\n\t\"payload\":\t[\n\t\t1\n\t]\n}\n"));
  const std::string deep = std::string(50'000, '[') + std::string(50'000, ']');
  const std::size_t size = printed(format, message_of(deep)).size();
  EXPECT_GT(size, deep.size());
  EXPECT_LT(size, deep.size() * 40);
}

TEST(MessageFormat, prints_json_with_text_or_base64) {
  EXPECT_EQ(printed(MessageFormat::json(), message_of("say \"hi\"")),
            R"({"topic":"a/b","qos":1,"retain":true,"payload":"say \"hi\""})"
            "\n");
  EXPECT_EQ(printed(MessageFormat::json(), message_of("\xFF")),
            R"({"topic":"a/b","qos":1,"retain":true,"payload_base64":"/w=="})"
            "\n");
}

TEST(MessageFormat, prints_the_properties_as_json) {
  Bytes list;
  mqtt::PropertiesWriter writer(list);
  writer.text(mqtt::PropertyId::kContentType, "x/y");
  writer.text(mqtt::PropertyId::kCorrelationData, "\xFF");
  writer.number(mqtt::PropertyId::kMessageExpiryInterval, 7);
  writer.number(mqtt::PropertyId::kSubscriptionIdentifier, 3);
  writer.pair("k", "1");
  writer.pair("k", "2");
  mqtt::Publish message = message_of("");
  message.properties = mqtt::PropertiesView::from_checked(list);
  EXPECT_EQ(printed(MessageFormat::json(), message),
            R"({"topic":"a/b","qos":1,"retain":true,"payload":"","content_type":"x/y",)"
            R"("correlation_data_base64":"/w==","message_expiry_interval":7,)"
            R"("subscription_identifiers":[3],"user_properties":[["k","1"],["k","2"]]})"
            "\n");
}

}  // namespace
}  // namespace godwit::cli
