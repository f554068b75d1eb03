// The flags that backup, restore and load share. They throw CLI::ValidationError.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/common/command_line.h"
#include "tools/kvctl/repository/restic.h"

namespace ringkv::tools {

std::string backup_directory_of(const std::string& typed);
std::string backup_id_of(const std::string& typed);
CLI::Option* add_repository(CLI::App& verb, const std::string& flag, Restic& restic, const std::string& help);
void add_excluded_buckets(CLI::App& verb, std::vector<std::string>& buckets);
CLI::Option* add_backup_rate(CLI::App& verb, uint64_t& bytes_per_second, const std::string& help);

}  // namespace ringkv::tools
