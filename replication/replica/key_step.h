// Work that reads a key's newest record and may stage another one. The replica runs it under the key's latch,
// so no other change of the key comes between the two.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "replication/protocol/messages.h"
#include "storage/record/record_codec.h"

namespace ringkv {

struct KeyStep {
  Place place;
  std::string key;
  Time deadline;
  size_t bytes = 0;  // the memory that the step holds while it waits
  // If the record is certainly older than this time, its versions are not read.
  HybridTime needs_versions_from = 0;

  // The replica calls exactly one of these two functions. The record's context covers its dots and the
  // partition's floor.
  std::function<void(const RecordHead& newest, Record held, MessageOutbox&)> run = {};
  std::function<void(Status, MessageOutbox&)> refuse = {};
};

}  // namespace ringkv
