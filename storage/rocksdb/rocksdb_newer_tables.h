// Tells table files that a newer RocksDB has written from damaged ones. Its ldb does that when it compacts a
// store, and this build's RocksDB reports them as corrupt.
#pragma once

#include <rocksdb/env.h>

#include <filesystem>

#include "ringkv/status.h"

namespace ringkv {

// Reads the footer of each table file of a closed database. Returns UNAVAILABLE, with the remedy, if one has
// a format that this build doesn't know. It passes over the files that it can't read.
Status check_table_formats(rocksdb::Env& env, const std::filesystem::path& database);

}  // namespace ringkv
