// Changes to the files in and beside a database that must survive a crash. All functions block.
#pragma once

#include <rocksdb/env.h>

#include <filesystem>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

Status sync_file_names(rocksdb::Env& env, const std::filesystem::path& directory);

// After a crash the file has either its old contents or the new ones. Other hard links keep the old ones.
Status replace_file(rocksdb::Env& env, const std::filesystem::path& file, std::string_view contents);

Status remove_file(rocksdb::Env& env, const std::filesystem::path& file);

// Returns damaged/ beside the database's folder.
std::filesystem::path damaged_folder_of(const std::filesystem::path& database);
Status make_damaged_folder(rocksdb::Env& env, const std::filesystem::path& database);

// Keeps a file of the database in damaged/ as well, and never overwrites another file there. It makes a hard
// link, which needs no space and preserves even unreadable sectors. Where the file system has no links, it
// copies the file, with zeros for those sectors.
Status keep_original(rocksdb::Env& env, const std::filesystem::path& file);

}  // namespace ringkv
