// Stores the end markers (P-13) in one small file of fixed size. docs/internals/storage.md
// describes its format.
//
// Each slot has two copies that are written in turn, so that a power loss can tear only one of
// them. The copy that was synced last is not overwritten until the other is synced too, however
// many unsynced writes come between. The file holds the first copies of all slots and then the
// second copies, so a disk that tears more than 512 bytes does not destroy both copies of a slot.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/os/file.h"
#include "base/result.h"
#include "storage/marker_store.h"
#include "storage/rocksdb/files/fatal.h"

namespace godwit::storage::rocks {

inline constexpr std::size_t kMarkerCopyBytes = 512;  // A disk writes this much atomically.
inline constexpr std::size_t kMarkerCopies = 2;
inline constexpr std::size_t kMarkerFileBytes = kMarkerCopies * kMarkerSlots * kMarkerCopyBytes;

class MarkerFile;

struct OpenedMarkers {
  std::unique_ptr<MarkerFile> file;
  // The file was missing and was created again. If rows exist, this is a loss of data (P-13).
  bool missing = false;
  // Number of invalid copies: torn by a power loss, damaged, or cut off with the end of the file.
  // Their slots have the content of the other copy, or are empty.
  std::size_t damaged_copies = 0;
};

// Thread: see MarkerStore.
class MarkerFile final : public MarkerStore {
 public:
  // Creates the file with all slots empty. It allocates all space now, so that a full disk cannot
  // stop a later write.
  [[nodiscard]] static Result<void> make(const std::string& path);
  // `fatal` must outlive the file.
  [[nodiscard]] static Result<OpenedMarkers> open(const std::string& path, Fatal& fatal);

  [[nodiscard]] std::optional<Bytes> read(std::uint32_t slot) const override;
  void write(std::span<const Marker> markers, Sync sync) override;

 private:
  struct Slot {
    std::uint64_t sequence = 0;      // Sequence of the newest copy; 0 means never written.
    std::size_t newest_copy = 1;     // Index of the copy that has `sequence`.
    std::size_t protected_copy = 1;  // The synced copy; kept until the other is synced.
    Bytes bytes;
  };

  MarkerFile(const std::string& path, os::Descriptor file, Fatal& fatal);
  // Loads the slots from the file's content. Returns the number of damaged copies.
  std::size_t load(ByteView content);
  void write_one(const Marker& marker);
  void sync();

  std::string path_;
  os::Descriptor file_;
  Fatal& fatal_;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> unsynced_;  // Slots written since the last sync.
};

}  // namespace godwit::storage::rocks
