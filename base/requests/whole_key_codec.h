// Imported keys and exported pages as bytes. They travel in this form between clients and nodes, so the
// format may only grow. It is drawn in whole_key_codec.cc.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/whole_key_types.h"

namespace ringkv {

// The key itself is not part of the bytes.
std::string encode_import(const WholeKey& whole);
// INVALID_ARGUMENT or TOO_LARGE, also if check_import() refuses the result.
Result<WholeKey> decode_import(std::string_view key, std::string_view bytes);

// Concurrent writes can make a hash or set larger than one version. It is then imported in parts, which
// become siblings, and which readers join. This function returns how many of the first entries fit into one
// version.
size_t entries_of_first_part(std::span<const ValueEntry> entries);
std::string encode_part_of_import(const WholeKey& part);
bool is_part_of_import(std::string_view bytes);

// Whether the key's siblings or entries don't fit into one request.
bool takes_several_imports(const WholeKey& whole);
// Whether an interrupted import of `whole` can have left `found`.
bool may_be_left_by_import(const WholeKey& found, const WholeKey& whole);

// Returns what the key adds to a run.
std::string encode_run_key(const WholeKey& whole);
std::string encode_run(std::span<const std::string_view> encoded_keys);
// Checks each key as decode_import() does. A run has between one and kRunKeysMax keys.
Result<std::vector<WholeKey>> decode_run(std::string_view bytes);
// Returns the number of keys that the run claims to have, without checking them.
size_t keys_in_run(std::string_view bytes);

// A page is its start, followed by its keys.
void encode_export_start(std::string_view after, std::string_view degraded, std::string& out);
void encode_exported_key(const ExportedKey& exported, std::string& out);
Result<ExportPage> decode_export_page(std::string_view bytes);

// The answer to an export with a ScanSelection. A key's `hash` is its fingerprint in hex.
struct SelectedPage : ExportPage {
  std::vector<std::string> buckets = {};  // one for each key
  std::vector<uint64_t> changed = {};     // the tokens that a comparison has found, in order
};

// Such a page has the same start. The changed tokens follow it, and then the keys.
void encode_changed_tokens(std::span<const uint64_t> tokens, std::string& out);
void encode_selected_key(std::string_view bucket, const ExportedKey& exported, std::string& out);
Result<SelectedPage> decode_selected_page(std::string_view bytes);

}  // namespace ringkv
