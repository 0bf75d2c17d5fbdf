// Tests bodies, properties and addresses. Proton's codec judges the bytes.
#include <proton/message.h>

#include <memory>

#include "broker/gateway/amqp/wire/address.h"
#include "tests/unit/amqp/fixture.h"

namespace godwit::amqp {
namespace {

std::string there_and_back(std::string_view sections) {
  Bytes out;
  write_message(read_message(as_bytes(sections), "a", {}).value(), 0, std::nullopt, out);
  return std::string(as_text(out));
}

std::string as_proton_sees(const std::string& sections) {
  const std::unique_ptr<pn_message_t, void (*)(pn_message_t*)> message(pn_message(),
                                                                       pn_message_free);
  EXPECT_EQ(pn_message_decode(message.get(), sections.data(), sections.size()), 0);
  pn_message_set_durable(message.get(), true);
  pn_message_set_address(message.get(), "a");
  std::string encoded(1'000, '\0');
  std::size_t size = encoded.size();
  EXPECT_EQ(pn_message_encode(message.get(), encoded.data(), &size), 0);
  return encoded.substr(0, size);
}

TEST(AmqpMessage, FieldsAndIdsOfEveryTypeComeBack) {
  for (const std::string& id :
       {string_of("id"), std::string("\x53\x07"), '\x98' + std::string(16, '\xEE'),
        string_of("ab", '\xB0'), string_of("\xFF", '\xB0')}) {
    std::string fields = id;
    fields.append(2, '\x40').append(string_of("subject")).append(string_of("reply/to")).append(id);
    fields.append(string_of("text/csv", '\xB3')).append(string_of("gzip", '\xB3'));
    const std::string sections =
        described(Descriptor::kProperties, compound(fields)) + AmqpTest::data("x");
    EXPECT_EQ(as_proton_sees(there_and_back(sections)), as_proton_sees(sections));
  }
}

TEST(AmqpMessage, BodiesComeBack) {
  for (const std::string& body : {described(Descriptor::kValue, string_of({"a\0\xC3\xA4", 4})),
                                  described(Descriptor::kValue, compound(kYes + kNo, '\xD1')),
                                  described(Descriptor::kSequence, compound(kYes))}) {
    EXPECT_EQ(as_proton_sees(there_and_back(body)), as_proton_sees(body));
  }
  EXPECT_TRUE(there_and_back(AmqpTest::data("ab") + AmqpTest::data("c")).ends_with("\3abc"));
}

TEST(AmqpMessage, SimplePropertiesBecomeTextAndOthersAreRefused) {
  const auto with = [](const std::string& value) {
    return described(Descriptor::kApplicationProperties, compound(string_of("k") + value, '\xD1'));
  };
  EXPECT_EQ(there_and_back(with("\x54\xFE")), there_and_back(with(string_of("-2"))));
  EXPECT_EQ(there_and_back(with('\x72' + word(0x3FC0'0000))),
            there_and_back(with(string_of("1.5"))));
  for (const std::string& value :
       {compound(""), string_of("\xFF"), string_of(std::string(70'000, 'x'))}) {
    EXPECT_FALSE(read_message(as_bytes(with(value)), "a", {}).has_value());
  }
}

TEST(AmqpAddress, AnIdentifierAndATopicGiveTheFilter) {
  for (const std::string_view filter : {"#", "a/#", "+/+/+", "a//c", "a/+/c/#", "+//#"}) {
    EXPECT_EQ(filter_from(wildcards_of(filter), "a//c"), filter);
  }
  EXPECT_EQ(wildcards_of(std::string(25, '/')), 1U << 27U);
  EXPECT_EQ(wildcards_of(std::string(26, '/')), 0U);
}

TEST(AmqpAddress, OnlyAUrlIsDecoded) {
  EXPECT_EQ(without_scheme("amqps://host:1/a/%23"), "a/#");
  EXPECT_EQ(without_scheme("topic://a/%23"), "a/%23");
}

}  // namespace

}  // namespace godwit::amqp
