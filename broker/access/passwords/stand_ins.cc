#include "broker/access/passwords/stand_ins.h"

#include <algorithm>
#include <cstdint>

#include "broker/access/passwords/drawn_secret.h"

namespace godwit::access {
namespace {

constexpr std::size_t kUsualSaltBytes = 16;

std::size_t choose(const Digest256& digest, std::size_t count) {
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < sizeof(number); ++i) {
    number = number << 8U | std::to_integer<std::uint64_t>(digest[i]);
  }
  return number % std::max<std::size_t>(count, 1);
}

}  // namespace

StandIns::StandIns(const PasswordFile& file, const Sha256& sha256)
    : sha256_(&sha256), key_(sha256.hash(as_bytes(file.text()))) {
  for (const auto& [user_name, hash] : file.hashes()) {
    if (!hash.starts_with(kDrawnPrefix)) {
      hashes_.push_back(hash);
    }
    if (const auto verifier = ScramVerifier::parse(hash)) {
      scram_costs_.push_back({verifier->iterations, verifier->salt.size()});
    }
  }
}

std::string StandIns::hash(std::string_view user_name, const StoredUsers& stored) const {
  std::size_t place =
      choose(draw("hash", user_name, stored),
             hashes_.size() + stored.passwords().size() + stored.verifiers().size());
  for (const PackedMap* map : {&stored.passwords(), &stored.verifiers()}) {
    if (place < map->size()) {
      return map->value_at(place);
    }
    place -= map->size();
  }
  return hashes_.empty() ? std::string(PasswordFile::dummy_hash()) : hashes_[place];
}

ScramVerifier StandIns::verifier(std::string_view user_name, const StoredUsers& stored) const {
  const PackedMap& others = stored.verifiers();
  const std::size_t place =
      choose(draw("cost", user_name, stored), scram_costs_.size() + others.size());
  ScramCost cost{kScramIterationsMin, kUsualSaltBytes};
  if (place < scram_costs_.size()) {
    cost = scram_costs_[place];
  } else if (const auto other = ScramVerifier::parse(
                 others.empty() ? "" : others.value_at(place - scram_costs_.size()))) {
    cost = {other->iterations, other->salt.size()};
  }
  ScramVerifier verifier{.iterations = cost.iterations,
                         .salt = {},
                         .stored_key = draw("stored key", user_name, stored),
                         .server_key = draw("server key", user_name, stored)};
  const Digest256 first = draw("salt", user_name, stored);
  const Digest256 second = draw("more salt", user_name, stored);
  append(verifier.salt, first);
  append(verifier.salt, second);
  verifier.salt.resize(cost.salt_size);  // A salt has at most 64 bytes.
  return verifier;
}

Digest256 StandIns::draw(std::string_view purpose, std::string_view user_name,
                         const StoredUsers& stored) const {
  std::string text(purpose);
  if (stored.digest() != StoredUsers::Digest{0, 0}) {
    for (const std::uint64_t half : stored.digest()) {
      text.append(" ").append(std::to_string(half));
    }
  }
  text.append(":").append(user_name);
  return sha256_->hmac(key_, as_bytes(text));
}

}  // namespace godwit::access
