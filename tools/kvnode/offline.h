// kvnode --offline, which serves a stopped lone store to `kvctl --open`.
#pragma once

#include <filesystem>

#include "ringkv/status.h"
#include "tools/kvnode/settings.h"

namespace ringkv::tools {

// Whether a node has founded or joined a cluster in this directory.
bool holds_store(const std::filesystem::path& directory);

// Makes this process the store's user, and ties its life to that of its parent. Returns settings that open no
// TCP port. Call it before any thread starts.
Result<Settings> go_offline(const Settings& given);

// Explains the refusal of a member that has peers.
Status with_offline_advice(const Status& failure, const Settings& settings);

}  // namespace ringkv::tools
