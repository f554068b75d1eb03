// With EIO a disk tells of a sector that it has lost, and btrfs and ZFS of a flipped bit; but so does a
// device that is away for a while of the best of files. Only the first is damage.
#pragma once

#include <rocksdb/env.h>

#include <filesystem>

namespace ringkv {

// Corruption, where `status` is EIO from reading a table file of the database at `path`, and that place fails
// again and again while the device reads another file; else `status`. Blocks, after such an error alone.
rocksdb::Status judge_io_error(rocksdb::Env& env, const std::filesystem::path& path,
                               const rocksdb::Status& status);

}  // namespace ringkv
