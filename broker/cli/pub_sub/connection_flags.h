// These flags of `godwit pub` and `godwit sub` set the connection and the client's identity.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/cli/pub_sub/pub_sub.h"

namespace godwit::cli {

class ConnectionFlags {
 public:
  // CLI11 keeps references to the members.
  void add_to(CLI::App& command);

  // Builds the connection from the flags and the files that they name. The error is a sentence.
  [[nodiscard]] Result<PubSubConnection> connection() const;
  // Returns the topic in --url, or an empty string.
  [[nodiscard]] Result<std::string> url_topic() const;

 private:
  void add_identity(CLI::App& command);
  void add_will(CLI::App& command);
  void add_transport(CLI::App& command);
  void add_tls(CLI::App& command);
  [[nodiscard]] Result<std::string> client_id(mqtt::ProtocolVersion version) const;
  [[nodiscard]] Result<ClientTransport> transport() const;
  [[nodiscard]] Result<void> read_identity(client::ClientSettings& settings) const;
  [[nodiscard]] Result<void> read_session(client::ClientSettings& settings) const;
  [[nodiscard]] Result<void> read_will(client::ClientSettings& settings) const;

  std::optional<std::string> url_;
  std::optional<std::string> host_;
  std::optional<std::uint16_t> port_;
  std::string id_;
  std::optional<std::string> id_prefix_;
  std::optional<std::string> user_name_;
  std::optional<std::string> password_;
  std::optional<std::string> password_file_;
  std::string protocol_ = "5";
  std::uint16_t keep_alive_seconds_ = 60;
  bool keep_session_ = false;
  std::optional<std::uint32_t> session_expiry_seconds_;
  std::optional<std::string> will_topic_;
  std::optional<std::string> will_payload_;
  std::optional<std::uint32_t> will_qos_;
  bool will_retain_ = false;
  ClientTransport transport_;
  bool websocket_tls_ = false;
  std::optional<std::string> path_;
  std::optional<std::string> tls_version_;
  std::optional<std::uint16_t> in_flight_max_;
  bool debug_ = false;
  bool quiet_ = false;
};

}  // namespace godwit::cli
