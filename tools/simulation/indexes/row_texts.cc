#include "tools/simulation/indexes/row_texts.h"

#include <bit>
#include <charconv>
#include <cstdint>

#include "base/bytes.h"
#include "base/text.h"
#include "util/base64.h"

namespace ringkv::simulation {
namespace {

constexpr std::string_view kBeforeWriteNumber = R"("write":")";

std::string row_field_text(bool is_rank, int64_t value) {
  return is_rank ? std::to_string(value) : std::string(1, static_cast<char>(value));
}

std::optional<size_t> write_named_in(std::string_view value) {
  const size_t at = value.find(kBeforeWriteNumber);
  if (at == std::string_view::npos) return std::nullopt;
  size_t write = 0;
  const char* const digits = value.data() + at + kBeforeWriteNumber.size();
  if (std::from_chars(digits, value.data() + value.size(), write).ec != std::errc()) return std::nullopt;
  return write;
}

// The formats are drawn in replication/index/terms.cc.
int64_t read_row_field(bool is_rank, ByteReader& in) {
  constexpr uint64_t kSignBit = uint64_t{1} << 63;
  const uint64_t bits = is_rank ? std::byteswap(in.u64()) : in.u8();
  in.u8();  // Both kinds of term end with two bytes that never vary here.
  in.u8();
  if (!is_rank) return static_cast<int64_t>(bits);
  if (!in.ok()) return 0;
  return static_cast<int64_t>(std::bit_cast<double>((bits & kSignBit) != 0 ? bits ^ kSignBit : ~bits));
}

std::optional<RowPosition> position_in_cursor(std::string_view cursor, bool is_by_rank) {
  const std::string entry = from_any_base64(cursor).value_or("");
  ByteReader in(entry);
  in.u64();  // the id of the index
  RowPosition position{read_row_field(is_by_rank, in), read_row_field(!is_by_rank, in),
                       std::byteswap(in.u64()), std::string(in.rest())};
  return in.ok() ? std::optional(position) : std::nullopt;
}

}  // namespace

std::string row_index_name(bool is_by_rank) { return is_by_rank ? "by-rank" : "by-status"; }

std::vector<std::string> row_index_fields(bool is_by_rank) {
  if (is_by_rank) return {"rank:number", "status"};
  return {"status", "rank:number"};
}

std::string row_json(size_t write, const std::optional<RowFields>& fields) {
  const std::string head = cat("{", kBeforeWriteNumber, write, R"(","status":")");
  if (!fields) return head + R"(a","rank":null})";
  const char* const quote = write % 2 == 0 ? "" : "\"";  // A string may spell a number.
  return cat(head, row_field_text(false, fields->status), R"(","rank":)", quote, fields->rank, quote, "}");
}

std::vector<ringkv::Operation> row_hash(size_t write, const RowFields& fields) {
  return {ringkv::Operation::hash_set("write", std::to_string(write)),
          ringkv::Operation::hash_set("status", row_field_text(false, fields.status)),
          ringkv::Operation::hash_set("rank", row_field_text(true, fields.rank))};
}

ClientScan scan_for(const std::string& bucket, const RowPage& page) {
  ClientScan scan{.bucket = bucket, .limit = static_cast<uint32_t>(page.limit), .reverse = page.reverse};
  scan.index.name = row_index_name(page.is_by_rank);
  if (page.equal) scan.index.equal = {row_field_text(page.is_by_rank, *page.equal)};
  const bool bounds_rank = page.is_by_rank != page.equal.has_value();
  if (page.from) scan.from = row_field_text(bounds_rank, *page.from);
  if (page.until) scan.until = row_field_text(bounds_rank, *page.until);
  return scan;
}

bool read_rows(const ScanPage& answer, RowPage& page) {
  for (const ScanEntry& entry : answer.entries) {
    const std::optional<RowPosition> position = position_in_cursor(entry.cursor, page.is_by_rank);
    if (!position || position->key != entry.key) return false;
    RowPage::Row& row = page.rows.emplace_back(RowPage::Row{*position});
    for (const std::string& value : entry.values) {
      const std::optional<size_t> write = write_named_in(value);
      if (!write) return false;
      row.writes.push_back(*write);
    }
  }
  page.end = position_in_cursor(answer.after, page.is_by_rank);
  return page.end.has_value() != answer.after.empty();
}

}  // namespace ringkv::simulation
