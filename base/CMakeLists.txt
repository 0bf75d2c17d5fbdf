add_room(base
  SOURCES check.cc
          containers/huge_pages.cc containers/packed_map.cc containers/timer_wheel.cc
          encoding/base64.cc encoding/crc32c.cc encoding/percent.cc encoding/plain_text.cc
          encoding/siphash.cc encoding/web_page.cc
          telemetry/log.cc
          threads/runner.cc
  HEADERS bytes.h check.h ids.h mutant.h random.h result.h time.h
          containers/compact_text.h containers/fifo.h containers/growing_blocks.h
          containers/huge_pages.h containers/packed_map.h containers/shared_map.h containers/shared_text.h
          containers/thin_vector.h containers/timer_wheel.h
          encoding/address.h encoding/base64.h encoding/big_endian.h encoding/crc32c.h encoding/hex.h
          encoding/percent.h encoding/plain_text.h encoding/siphash.h encoding/split.h
          encoding/edge_ids.h encoding/web_page.h encoding/whole_number.h
          telemetry/log.h telemetry/metrics.h telemetry/per_second.h telemetry/sampler.h
          telemetry/rare_branch.h telemetry/stages.h
          threads/mailbox.h threads/runner.h
  PACKAGES fmt::fmt
  PUBLIC_PACKAGES Threads::Threads)
