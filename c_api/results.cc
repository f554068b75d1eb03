#include "c_api/results.h"

#include <cstddef>
#include <cstdint>

namespace {

const char* hand_out(const std::string* bytes, size_t* size) {
  if (size != nullptr) *size = bytes ? bytes->size() : 0;
  return bytes ? bytes->c_str() : nullptr;
}

template <class T>
const T* result_at(const ringkv_results_t* results, size_t index) {
  return index < ringkv_results_count(results) ? std::get_if<T>(&results->of_keys[index]) : nullptr;
}

}  // namespace

const char* ringkv_entry_key(const ringkv_entry_t* entry, size_t* size) {
  return hand_out(entry ? &entry->key : nullptr, size);
}

size_t ringkv_entry_value_count(const ringkv_entry_t* entry) { return entry ? entry->read.values.size() : 0; }

const char* ringkv_entry_value(const ringkv_entry_t* entry, size_t index, size_t* size) {
  return hand_out(index < ringkv_entry_value_count(entry) ? &entry->read.values[index] : nullptr, size);
}

const char* ringkv_entry_context(const ringkv_entry_t* entry, size_t* size) {
  return hand_out(entry ? &entry->read.context.bytes() : nullptr, size);
}

uint64_t ringkv_entry_revision(const ringkv_entry_t* entry) { return entry ? entry->read.revision : 0; }

const char* ringkv_entry_cursor(const ringkv_entry_t* entry) {
  return entry ? entry->cursor.c_str() : nullptr;
}

uint64_t ringkv_entry_expires_at_ms(const ringkv_entry_t* entry) {
  return entry ? entry->read.expires_at_ms : 0;
}

uint64_t ringkv_entry_last_expires_at_ms(const ringkv_entry_t* entry) {
  return entry ? entry->read.last_expires_at_ms : 0;
}

int ringkv_entry_unconfirmed(const ringkv_entry_t* entry) { return entry && entry->read.unconfirmed; }

int ringkv_entry_type(const ringkv_entry_t* entry) { return entry ? static_cast<int>(entry->read.type) : 0; }

size_t ringkv_entry_item_count(const ringkv_entry_t* entry) { return entry ? entry->read.entries.size() : 0; }

const char* ringkv_entry_item_name(const ringkv_entry_t* entry, size_t index, size_t* size) {
  return hand_out(index < ringkv_entry_item_count(entry) ? &entry->read.entries[index].name : nullptr, size);
}

const char* ringkv_entry_item_value(const ringkv_entry_t* entry, size_t index, size_t* size) {
  return hand_out(index < ringkv_entry_item_count(entry) ? &entry->read.entries[index].value : nullptr, size);
}

void ringkv_entry_free(ringkv_entry_t* entry) { delete entry; }

const char* ringkv_receipt_context(const ringkv_receipt_t* receipt, size_t* size) {
  return hand_out(receipt ? &receipt->written.context.bytes() : nullptr, size);
}

const char* ringkv_receipt_operation_id(const ringkv_receipt_t* receipt) {
  return receipt ? receipt->written.operation_id.c_str() : nullptr;
}

uint64_t ringkv_receipt_revision(const ringkv_receipt_t* receipt) {
  return receipt ? receipt->written.revision : 0;
}

size_t ringkv_receipt_ack_count(const ringkv_receipt_t* receipt) {
  return receipt ? receipt->written.acks.size() : 0;
}

const char* ringkv_receipt_ack_node(const ringkv_receipt_t* receipt, size_t index) {
  return index < ringkv_receipt_ack_count(receipt) ? receipt->written.acks[index].node.c_str() : nullptr;
}

void ringkv_receipt_free(ringkv_receipt_t* receipt) { delete receipt; }

size_t ringkv_results_count(const ringkv_results_t* results) { return results ? results->of_keys.size() : 0; }

const ringkv_error_t* ringkv_results_error(const ringkv_results_t* results, size_t index) {
  return result_at<ringkv_error_t>(results, index);
}

const ringkv_entry_t* ringkv_results_entry(const ringkv_results_t* results, size_t index) {
  return result_at<ringkv_entry_t>(results, index);
}

const ringkv_receipt_t* ringkv_results_receipt(const ringkv_results_t* results, size_t index) {
  return result_at<ringkv_receipt_t>(results, index);
}

const ringkv_update_result_t* ringkv_results_update(const ringkv_results_t* results, size_t index) {
  return result_at<ringkv_update_result_t>(results, index);
}

void ringkv_results_free(ringkv_results_t* results) { delete results; }
