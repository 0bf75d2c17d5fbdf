// These are the files with which a connector or an authenticator reaches its server, and their
// contents. reader/ turns the first into the second.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/outbound/checks.h"

namespace godwit::outbound {

// An empty path names no file.
struct TlsFiles {
  std::string authorities = {};
  std::string certificate = {};
  std::string key = {};
  std::string_view key_option = "key_file";
};

// The texts are valid PEM, and the certificate has its own block first. Without authorities, those
// of the system count.
struct Tls {
  TlsFiles files = {};
  std::string stamp = {};  // It tells whether a file was replaced since.
  std::string authorities = {};
  std::string certificate = {};
  std::string key = {};
};

// Each form takes less than the one before.
enum class SecretForm : std::uint8_t { kAnyBytes, kSomeBytes, kLine, kWord };

struct CredentialFiles {
  std::string password;
  std::string token;
  std::string signing_key;
  TlsFiles tls;
  SecretForm password_form = SecretForm::kLine;
  SecretForm token_form = SecretForm::kLine;
  bool verifies = false;  // The signing key checks signatures, and makes none.
  std::string headers = {};
};

// A file that is not named gives an empty text.
struct Credentials {
  std::string password;
  std::string other_password;  // It is the same, unless the file is ambiguous.
  std::string token;
  // A key that verifies has two readings if its file is ambiguous. The first is that of its bytes.
  std::vector<std::string> signing_keys;
  std::vector<std::string> headers;  // Each passes why_no_header.
  Tls tls;
  std::vector<Flaw> doubts;  // Each names a file that may not be read as its writer meant.
};

}  // namespace godwit::outbound
