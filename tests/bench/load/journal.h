// The journal is a growing file with the state of clients that have persistent sessions. Each of
// their events is a record. Another process that reads all records can continue the same clients
// after a crash of the broker, of the generator or of the machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace godwit::bench {

enum class Event : std::uint8_t {
  // Events of a publisher.
  kPublisherUp,  // Has a connection; `present` says whether the broker had its session.
  kPublished,    // Is about to send `sequence` with `packet_id`.
  kRepeated,     // Is about to send it again, in another connection.
  kReceived,     // PUBREC: the broker has it.
  kAnswered,     // PUBACK or PUBCOMP: the end.
  kRefused,      // PUBACK or PUBREC with an error: the end.
  // Events of a subscriber.
  kSubscriberUp,
  kSubscribed,  // By a SUBACK; from here on it is owed messages.
  kDelivered,   // Got `sequence` of `publisher`.
  kReleased,    // PUBREL: the packet id may stand for another message.
  kSettled,     // Disconnected after everything was done: nothing may come again.
};

struct Record {
  Event event{};
  std::uint8_t qos = 0;         // QoS of a delivery.
  bool duplicate = false;       // DUP of a delivery.
  bool present = false;         // Session Present.
  std::uint16_t client = 0;     // Index of the client among those of its role.
  std::uint16_t publisher = 0;  // Publisher of a delivery.
  std::uint32_t sequence = 0;
  std::uint16_t packet_id = 0;
  std::uint16_t reserved = 0;
};
static_assert(sizeof(Record) == 16, "a record is written as it lies in memory");

class Journal {
 public:
  // With an empty path, nothing is written and there are no earlier records.
  explicit Journal(const std::string& path);
  ~Journal();
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;

  // Returns why the file cannot be used; empty means that it can.
  [[nodiscard]] const std::string& problem() const { return problem_; }

  // Returns all records of earlier runs, except a last one that a crash has cut off.
  [[nodiscard]] std::vector<Record> read() const;

  void add(const Record& record) {
    if (file_ >= 0) {
      unwritten_.push_back(record);
    }
  }
  // Call this before sending the packets that these records describe. Written records survive this
  // process, but not a loss of power.
  void write();

 private:
  int file_ = -1;
  std::vector<Record> unwritten_;
  std::string problem_;
};

}  // namespace godwit::bench
