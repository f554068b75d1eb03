// Copies a whole result into the caller's memory, so that the Python module needs one call for it.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "c_api/results.h"
#include "ringkv/c.h"

namespace {

class FlatWriter {
 public:
  explicit FlatWriter(ringkv_flat_t& flat) : flat_(flat) {}

  void append(std::string_view bytes) {
    fits_ = fits_ && bytes.size() <= sizeof flat_.bytes - size_;
    if (!fits_) return;
    std::copy(bytes.begin(), bytes.end(), flat_.bytes + size_);
    size_ += bytes.size();
  }
  void end_string(std::string_view last_part = {}) {
    append(last_part);
    flat_.ends[strings_++] = static_cast<uint32_t>(size_);
  }
  bool fits() const { return fits_; }

 private:
  ringkv_flat_t& flat_;
  size_t size_ = 0;
  size_t strings_ = 0;
  bool fits_ = true;
};

}  // namespace

int ringkv_flat_entry(const ringkv_entry_t* entry, ringkv_flat_t* flat) {
  if (entry == nullptr || flat == nullptr) return RINGKV_FLAT_FAILED;
  const ringkv::GetResult& read = entry->read;
  if (read.values.size() > 1 || read.type != ringkv::ValueType::kString) return RINGKV_FLAT_UNFIT;
  flat->revision = read.revision;
  flat->expires_at_ms = read.expires_at_ms;
  flat->unconfirmed = read.unconfirmed;
  FlatWriter writer(*flat);
  writer.end_string(read.found() ? std::string_view(read.values.front()) : std::string_view());
  writer.end_string(read.context.bytes());
  writer.end_string(entry->key);
  writer.end_string(entry->cursor);
  if (!writer.fits()) return RINGKV_FLAT_UNFIT;
  return read.found() ? static_cast<int>(flat->ends[0]) : RINGKV_FLAT_NO_VALUE;
}

int ringkv_flat_receipt(const ringkv_receipt_t* receipt, ringkv_flat_t* flat) {
  if (receipt == nullptr || flat == nullptr) return RINGKV_FLAT_FAILED;
  const ringkv::PutReceipt& written = receipt->written;
  flat->revision = written.revision;
  FlatWriter writer(*flat);
  writer.end_string(written.context.bytes());
  writer.end_string(written.operation_id);
  for (const ringkv::Acknowledgement& ack : written.acks)
    writer.append({ack.node.c_str(), ack.node.size() + 1});
  writer.end_string();
  return writer.fits() ? 0 : RINGKV_FLAT_UNFIT;
}

int ringkv_flat_get(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                    size_t key_size, ringkv_flat_t* flat) {
  if (flat == nullptr) return RINGKV_FLAT_FAILED;
  if (ringkv_get(store, options, key, key_size, &flat->entry, &flat->error) != RINGKV_OK)
    return RINGKV_FLAT_FAILED;
  const int outcome = ringkv_flat_entry(flat->entry, flat);
  if (outcome != RINGKV_FLAT_UNFIT) ringkv_entry_free(std::exchange(flat->entry, nullptr));
  return outcome;
}
