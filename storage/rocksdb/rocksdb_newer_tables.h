// Tells table files that a newer RocksDB has written from damaged ones. Its ldb does that when it compacts a
// store, and this build's RocksDB reports them as corrupt.
#pragma once

#include <rocksdb/env.h>

#include <filesystem>

#include "ringkv/status.h"

namespace ringkv {

// Call it for a table that can't be read. Returns UNAVAILABLE, with the remedy, if the file's footer has a
// format that this build doesn't know.
Status check_table_format(rocksdb::Env& env, const std::filesystem::path& table);

}  // namespace ringkv
