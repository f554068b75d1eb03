// kvctl dump.
#pragma once

#include <cstdint>
#include <string>

#include "tools/formats/options.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

enum class DumpMoment : uint8_t {
  kIfConsistent,  // A consistent bucket is read at one moment, or else with a warning.
  kRequire,
  kOff,
};

struct DumpVerb {
  std::string out;  // empty: standard output
  std::string prefix;
  WriteOptions write;
  DumpMoment moment = DumpMoment::kIfConsistent;
  bool salvage = false;
  bool strict = true;
};

int run_dump(Session& session, const DumpVerb& verb);

}  // namespace ringkv::tools
