add_room(base
  SOURCES base64.cc check.cc crc32c.cc huge_pages.cc log.cc runner.cc siphash.cc timer_wheel.cc
          plain_text.cc
  HEADERS base64.h big_endian.h bytes.h check.h compact_text.h crc32c.h fifo.h growing_blocks.h hex.h huge_pages.h ids.h log.h mailbox.h metrics.h mutant.h random.h result.h runner.h siphash.h
          plain_text.h
          strong_id.h thin_vector.h time.h timer_wheel.h
  PUBLIC_PACKAGES Threads::Threads)
