// gzip for sources and sinks.
#pragma once

#include <memory>
#include <string_view>

#include "tools/formats/sink.h"
#include "tools/formats/source.h"

namespace ringkv::tools {

inline constexpr std::string_view kGzipMagic = "\x1f\x8b";

// Reads all members, one after another. A member that is cut off or damaged is an error.
std::unique_ptr<Source> gunzipped(std::unique_ptr<Source> compressed);

std::unique_ptr<Sink> gzipped(std::unique_ptr<Sink> compressed);

}  // namespace ringkv::tools
