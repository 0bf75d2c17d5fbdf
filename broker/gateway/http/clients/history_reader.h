// A HistoryReader answers one request from a history: with a page, or with a stream of events whose
// ids are positions. It subscribes as any reader does, and asks for marks.
#pragma once

#include <cstdint>
#include <string>

#include "broker/client/messages/history_message.h"
#include "broker/gateway/http/clients/door_client.h"

namespace godwit::door {

class HistoryReader final : public DoorClient {
 public:
  using DoorClient::DoorClient;

  void serve(Connection& caller) override;
  void left(Connection& /*caller*/) override { disconnect(); }
  void time_out(Connection& caller) override;

 private:
  void explained(std::string_view reason) override { reason_ = reason; }
  void granted() override;
  void message(const mqtt::Publish& packet) override;
  void failed(mqtt::ReasonCode reason, std::string_view text) override;
  [[nodiscard]] bool takes_output() const override { return !callers.front()->is_backed_up(); }
  void add_to_page(const client::HistoryMessage& message);
  void answer(bool has_more);

  bool is_stream_ = false;
  std::uint32_t room_ = 0;  // The page takes so many more messages.
  std::uint64_t until_milliseconds_ = UINT64_MAX;
  std::string items_;
  std::string position_;  // It is behind the items.
  std::string reason_;
};

}  // namespace godwit::door
