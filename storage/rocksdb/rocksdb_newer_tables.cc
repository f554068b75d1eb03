#include "storage/rocksdb/rocksdb_newer_tables.h"

#include <rocksdb/version.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"

namespace ringkv {
namespace {

// From format 6 on, a footer has these bytes behind its first one. A flipped bit in the format's number
// doesn't produce them.
constexpr std::string_view kMarkOfNewFooter("\x3e\x00\x7a\x00", 4);
constexpr size_t kTableFooterBytes = 53;
constexpr size_t kFormatInFooter = 41;
constexpr int kRocksdbRelease = ROCKSDB_MAJOR * 100 + ROCKSDB_MINOR;
constexpr int kTableFormatKnown = kRocksdbRelease >= 1004 ? 7 : kRocksdbRelease >= 806 ? 6 : 5;

Status check_table_format(rocksdb::Env& env, const std::filesystem::path& table) {
  uint64_t bytes = 0;
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  std::array<char, kTableFooterBytes> buffer{};
  rocksdb::Slice footer;
  if (!env.GetFileSize(table.string(), &bytes).ok() || bytes < buffer.size() ||
      !env.NewRandomAccessFile(table.string(), &file, {}).ok() ||
      !file->Read(bytes - buffer.size(), buffer.size(), &footer, buffer.data()).ok() ||
      footer.size() != buffer.size())
    return {};
  const int format = static_cast<unsigned char>(footer[kFormatInFooter]);
  if (format <= kTableFormatKnown ||
      footer.ToStringView().substr(1, kMarkOfNewFooter.size()) != kMarkOfNewFooter)
    return {};
  return unavailable(cat("a newer RocksDB has written ", table.string(), " in table format ", format,
                         ", which this build's RocksDB ", ROCKSDB_MAJOR, ".", ROCKSDB_MINOR,
                         " can't read. Nothing was moved. ",
                         "Start the node with a build that has the newer RocksDB, and run `kvctl compact`"));
}

}  // namespace

Status check_table_formats(rocksdb::Env& env, const std::filesystem::path& database) {
  std::vector<std::string> names;
  if (!env.GetChildren(database.string(), &names).ok()) return {};
  for (const std::string& name : names) {
    if (!name.ends_with(".sst")) continue;
    if (Status status = check_table_format(env, database / name); !status.ok()) return status;
  }
  return {};
}

}  // namespace ringkv
