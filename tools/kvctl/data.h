// The arguments of the verbs for one key.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/store.h"

namespace ringkv::tools {

// What put and del share. Without a context they read first and replace what they read.
struct WriteFlags {
  std::optional<Context> context;
  uint32_t w = 0;
  std::optional<Durability> durability;
  bool primary = false;
  std::optional<std::chrono::milliseconds> ttl;
  std::string operation_id;
  bool receipt = false;
  std::optional<uint64_t> if_revision;  // 0 stands for --if-absent
};

struct PutVerb {
  std::string key;
  std::string value;  // "-": from standard input
  std::string file;   // instead of `value`, unless empty
  WriteFlags write;
};

struct IncrementVerb {
  std::string key;
  int64_t amount = 1;
  WriteFlags write;  // without a context or a ttl
};

struct GetVerb {
  std::string key;
  uint32_t r = 0;
  std::vector<std::string> entries;
};

struct DeleteVerb {
  std::string key;
  WriteFlags write;
  bool is_key_base64 = false;  // It came from --key-b64.
};

struct ExistsVerb {
  std::string key;
  uint32_t r = 0;
};

}  // namespace ringkv::tools
