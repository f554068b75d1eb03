// Tests ringkv/c.h from C99, through a peer and through a client of that peer. Every handle is freed, so the
// program can run under a leak checker.
#define _XOPEN_SOURCE 700  // NOLINT: this is the name that POSIX gives it

#include <ftw.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "ringkv/c.h"

#define REQUIRE(condition) require((condition), #condition, __LINE__)
#define OK(call) REQUIRE((call) == RINGKV_OK)
#define BYTES(literal) literal, sizeof(literal) - 1
// `call` must pass &error.
#define FAILS(call, code, words) REQUIRE(failed_with((call), (code), (words)))

static ringkv_error_t* error;

static void require(int holds, const char* condition, int line) {
  if (holds) return;
  fprintf(stderr, "c_api_test.c:%d: %s\n%s\n", line, condition, error ? ringkv_error_message(error) : "");
  exit(1);
}

static int failed_with(ringkv_code_t returned, ringkv_code_t code, const char* words) {
  if (returned != code || ringkv_error_code(error) != code || !strstr(ringkv_error_message(error), words))
    return 0;
  REQUIRE(ringkv_error_outcome(error) == RINGKV_OUTCOME_FAILED);
  REQUIRE(strcmp(ringkv_error_operation_id(error), "") == 0);
  ringkv_error_free(error);
  error = NULL;
  return 1;
}

static int has_value(const ringkv_entry_t* entry, const char* value, size_t value_size) {
  for (size_t i = 0; i < ringkv_entry_value_count(entry); ++i) {
    size_t size = 0;
    const char* bytes = ringkv_entry_value(entry, i, &size);
    if (size == value_size && memcmp(bytes, value, size) == 0 && bytes[size] == '\0') return 1;
  }
  return 0;
}

static int holds_only(ringkv_store_t* store, const char* key, size_t key_size, const char* value,
                      size_t size) {
  ringkv_entry_t* entry = NULL;
  OK(ringkv_get(store, NULL, key, key_size, &entry, &error));
  const int holds = ringkv_entry_value_count(entry) == 1 && has_value(entry, value, size);
  ringkv_entry_free(entry);
  return holds;
}

static int exists(ringkv_store_t* store, const char* key, size_t key_size) {
  int found = -1;
  OK(ringkv_exists(store, NULL, key, key_size, &found, &error));
  return found;
}

// Waits for the next finished call, which must have this tag.
static ringkv_code_t finish(ringkv_queue_t* queue, uint64_t expected, void** result) {
  struct pollfd ready = {ringkv_queue_fd(queue), POLLIN, 0};
  uint64_t tag = 0;
  REQUIRE(poll(&ready, 1, -1) == 1 && ringkv_queue_next(queue, &tag, result, &error) && tag == expected);
  REQUIRE(poll(&ready, 1, 0) == 0);
  return ringkv_error_code(error);
}

static void test_a_queue_returns_each_tag_once(ringkv_store_t* store) {
  ringkv_queue_t* queue = ringkv_queue_create();
  uint64_t tag = 0;
  void* result = NULL;
  FAILS(ringkv_start_get(NULL, 1, store, NULL, BYTES("queued"), &error), RINGKV_INVALID_ARGUMENT, "queue");
  FAILS(ringkv_start_put(queue, 1, store, NULL, NULL, 1, BYTES("v"), &error), RINGKV_INVALID_ARGUMENT, "key");
  REQUIRE(!ringkv_queue_next(queue, &tag, &result, &error));
  OK(ringkv_start_put(queue, 1, store, NULL, BYTES("queued"), BYTES("v"), &error));
  FAILS(ringkv_start_get(queue, 1, store, NULL, BYTES("queued"), &error), RINGKV_INVALID_ARGUMENT, "in use");
  OK(finish(queue, 1, &result));
  ringkv_receipt_free(result);

  OK(ringkv_start_watch(queue, 1, store, NULL, BYTES("queued"), NULL, &error));
  OK(finish(queue, 1, &result));
  REQUIRE(has_value(result, BYTES("v")));
  for (tag = 2; tag <= 3; ++tag)
    OK(ringkv_start_watch(queue, tag, store, NULL, BYTES("queued"), ringkv_entry_cursor(result), &error));
  ringkv_entry_free(result);
  ringkv_queue_cancel(queue, 3);
  FAILS(finish(queue, 3, &result), RINGKV_CANCELLED, "");

  OK(ringkv_start_get(queue, 4, store, NULL, BYTES("queued"), &error));
  ringkv_queue_free(queue);  // A watch and a get are still in it.
  OK(ringkv_delete(store, NULL, BYTES("queued"), NULL, &error));
}

static void test_put_get_and_delete(ringkv_store_t* store) {
  ringkv_receipt_t* receipt = NULL;
  OK(ringkv_put(store, NULL, BYTES("a\0b"), BYTES("x\0y"), &receipt, &error));
  REQUIRE(error == NULL && ringkv_receipt_ack_count(receipt) == 1);
  REQUIRE(strcmp(ringkv_receipt_ack_node(receipt, 0), "n1") == 0 && !ringkv_receipt_ack_node(receipt, 1));
  REQUIRE(strlen(ringkv_receipt_operation_id(receipt)) > 0);
  ringkv_receipt_free(receipt);
  REQUIRE(holds_only(store, BYTES("a\0b"), BYTES("x\0y")) && !exists(store, BYTES("a")));

  OK(ringkv_put(store, NULL, BYTES("a\0b"), NULL, 0, NULL, NULL));
  REQUIRE(holds_only(store, BYTES("a\0b"), BYTES("")));

  ringkv_entry_t* entry = NULL;
  OK(ringkv_delete(store, NULL, BYTES("a\0b"), NULL, &error));
  OK(ringkv_get(store, NULL, BYTES("a\0b"), &entry, &error));
  REQUIRE(ringkv_entry_value_count(entry) == 0 && ringkv_entry_value(entry, 0, NULL) == NULL);
  ringkv_entry_free(entry);
}

static void test_siblings_context_and_expiry(ringkv_store_t* store) {
  ringkv_request_options_t* options = ringkv_request_options_create();
  OK(ringkv_put(store, NULL, BYTES("cart"), BYTES("milk"), NULL, &error));
  OK(ringkv_request_options_set_context(options, "", 0));
  OK(ringkv_put(store, options, BYTES("cart"), BYTES("eggs"), NULL, &error));

  ringkv_entry_t* entry = NULL;
  OK(ringkv_get(store, NULL, BYTES("cart"), &entry, &error));
  REQUIRE(ringkv_entry_value_count(entry) == 2 && ringkv_entry_expires_at_ms(entry) == 0);
  REQUIRE(has_value(entry, BYTES("milk")) && has_value(entry, BYTES("eggs")));
  size_t size = 0;
  const char* context = ringkv_entry_context(entry, &size);
  OK(ringkv_request_options_set_context(options, context, size));
  ringkv_entry_free(entry);

  OK(ringkv_request_options_set_ttl(options, 3600000));
  const uint64_t in_an_hour = ((uint64_t)time(NULL) + 3600) * 1000;
  OK(ringkv_put(store, options, BYTES("cart"), BYTES("both"), NULL, &error));
  OK(ringkv_get(store, NULL, BYTES("cart"), &entry, &error));
  REQUIRE(ringkv_entry_value_count(entry) == 1 && has_value(entry, BYTES("both")));
  REQUIRE(ringkv_entry_expires_at_ms(entry) >= in_an_hour - 1000);
  REQUIRE(ringkv_entry_expires_at_ms(entry) < in_an_hour + 600000);
  ringkv_entry_free(entry);
  ringkv_request_options_free(options);
}

static void decide(ringkv_modification_t* modification) {
  char* what = ringkv_modification_argument(modification);
  const ringkv_entry_t* current = ringkv_modification_current(modification);
  REQUIRE(strcmp(ringkv_entry_key(current, NULL), "m") == 0);
  if (strcmp(what, "put") == 0)
    ringkv_modification_put(modification, has_value(current, BYTES("old")) ? "new" : "???", 3);
  if (strcmp(what, "put NULL") == 0) ringkv_modification_put(modification, NULL, 3);
  if (strcmp(what, "keep") == 0) ringkv_modification_keep(modification);
  if (strcmp(what, "delete") == 0) ringkv_modification_delete(modification);
  if (strcmp(what, "end the thread") == 0) pthread_exit(what);
}

static void* modify_and_end_the_thread(void* store) {
  ringkv_modify(store, NULL, BYTES("m"), decide, "end the thread", NULL, NULL);
  return NULL;
}

static void test_modify(ringkv_store_t* store) {
  OK(ringkv_put(store, NULL, BYTES("m"), BYTES("old"), NULL, &error));
  OK(ringkv_modify(store, NULL, BYTES("m"), decide, "put", NULL, &error));
  OK(ringkv_modify(store, NULL, BYTES("m"), decide, "keep", NULL, &error));
  FAILS(ringkv_modify(store, NULL, BYTES("m"), decide, "nothing", NULL, &error), RINGKV_CANCELLED,
        "decision");
  FAILS(ringkv_modify(store, NULL, BYTES("m"), decide, "put NULL", NULL, &error), RINGKV_INVALID_ARGUMENT,
        "ringkv_modification_put");
  pthread_t thread;
  void* ended_with = NULL;
  REQUIRE(pthread_create(&thread, NULL, modify_and_end_the_thread, store) == 0);
  REQUIRE(pthread_join(thread, &ended_with) == 0 && ended_with != NULL);
  REQUIRE(holds_only(store, BYTES("m"), BYTES("new")));
  OK(ringkv_modify(store, NULL, BYTES("m"), decide, "delete", NULL, &error));
  REQUIRE(!exists(store, BYTES("m")));
}

static void test_many_keys_have_a_result_each(ringkv_store_t* store) {
  const char* const keys[] = {"many1", "", "many3"};
  const size_t sizes[] = {5, 0, 5};
  ringkv_batch_t* batch = ringkv_batch_create();
  for (int i = 0; i < 3; ++i) OK(ringkv_batch_put(batch, keys[i], sizes[i], keys[i], sizes[i], NULL, 0));
  ringkv_results_t* results = NULL;
  OK(ringkv_put_many(store, NULL, batch, &results, &error));
  REQUIRE(ringkv_results_count(results) == 3 && ringkv_results_receipt(results, 2) != NULL);
  REQUIRE(ringkv_error_code(ringkv_results_error(results, 1)) == RINGKV_INVALID_ARGUMENT);
  REQUIRE(!ringkv_results_error(results, 0) && !ringkv_results_receipt(results, 3));
  ringkv_results_free(results);

  REQUIRE(ringkv_batch_put(batch, NULL, 1, NULL, 0, NULL, 0) == RINGKV_INVALID_ARGUMENT);
  FAILS(ringkv_put_many(store, NULL, batch, &results, &error), RINGKV_INVALID_ARGUMENT, "ringkv_batch_put");
  REQUIRE(results == NULL);
  ringkv_batch_free(batch);

  OK(ringkv_get_many(store, NULL, 3, keys, sizes, &results, &error));
  REQUIRE(has_value(ringkv_results_entry(results, 2), BYTES("many3")) && ringkv_results_error(results, 1));
  REQUIRE(strcmp(ringkv_entry_key(ringkv_results_entry(results, 0), NULL), "many1") == 0);
  ringkv_results_free(results);

  const char* const to_delete[] = {"many1", "absent"};
  const size_t their_sizes[] = {5, 6};
  ringkv_request_options_t* options = ringkv_request_options_create();
  OK(ringkv_request_options_set_if_revision(options, 1));
  FAILS(ringkv_delete_many(store, options, 2, to_delete, their_sizes, &error), RINGKV_INVALID_ARGUMENT,
        "one key");
  ringkv_request_options_free(options);
  OK(ringkv_delete_many(store, NULL, 2, to_delete, their_sizes, &error));
  OK(ringkv_get_many(store, NULL, 3, keys, sizes, &results, &error));
  REQUIRE(ringkv_entry_value_count(ringkv_results_entry(results, 0)) == 0);
  REQUIRE(has_value(ringkv_results_entry(results, 2), BYTES("many3")));
  ringkv_results_free(results);
}

static void test_scan_walks_all_pages(ringkv_store_t* store) {
  for (char key[] = "s:0"; key[2] <= '9'; ++key[2]) OK(ringkv_put(store, NULL, key, 3, key, 3, NULL, &error));
  ringkv_request_options_t* options = ringkv_request_options_create();
  OK(ringkv_request_options_set_page_size(options, 3));
  ringkv_scan_t* scan = NULL;
  OK(ringkv_scan(store, options, BYTES("s:"), &scan, &error));
  ringkv_request_options_free(options);
  unsigned seen = 0;
  const ringkv_entry_t* entry = NULL;
  while (ringkv_scan_next(scan, &entry, &error) == RINGKV_OK && entry != NULL) {
    const char* key = ringkv_entry_key(entry, NULL);
    REQUIRE(has_value(entry, key, 3));
    seen += 1U << (key[2] - '0');
  }
  REQUIRE(error == NULL && seen == 1023);
  OK(ringkv_scan_next(scan, &entry, &error));
  REQUIRE(entry == NULL);
  ringkv_scan_free(scan);

  uint64_t count = 0;
  OK(ringkv_count(store, NULL, BYTES("s:"), &count, &error));
  REQUIRE(count == 10);
  options = ringkv_request_options_create();
  ringkv_request_options_cancel(options);
  FAILS(ringkv_count(store, options, NULL, 0, &count, &error), RINGKV_CANCELLED, "cancelled");
  OK(ringkv_request_options_set_range(options, BYTES("s:1"), NULL, 0));
  FAILS(ringkv_count(store, options, NULL, 0, &count, &error), RINGKV_INVALID_ARGUMENT, "no range");
  ringkv_request_options_free(options);
}

static void test_waits(ringkv_store_t* store) {
  OK(ringkv_wait_until_joined(store, NULL, &error));
  OK(ringkv_wait_until_hints_drained(store, NULL, &error));
  OK(ringkv_wait_until_converged(store, NULL, &error));
  ringkv_wait_options_t* options = ringkv_wait_options_create();
  OK(ringkv_wait_options_set_members(options, 2));
  OK(ringkv_wait_options_set_timeout(options, 1));
  FAILS(ringkv_wait_until_joined(store, options, &error), RINGKV_UNAVAILABLE, "not joined");
  ringkv_wait_options_cancel(options);
  FAILS(ringkv_wait_until_joined(store, options, &error), RINGKV_CANCELLED, "cancelled");
  ringkv_wait_options_free(options);
}

static void test_null_arguments_are_errors(ringkv_store_t* store) {
  const ringkv_code_t invalid = RINGKV_INVALID_ARGUMENT;
  ringkv_store_t* other = store;
  ringkv_results_t* results = NULL;
  const ringkv_entry_t* entry = NULL;
  FAILS(ringkv_open(NULL, NULL, &other, &error), invalid, "directory must not be NULL");
  REQUIRE(other == NULL);
  FAILS(ringkv_connect(NULL, &other, &error), invalid, "options");
  FAILS(ringkv_put(NULL, NULL, BYTES("k"), BYTES("v"), NULL, &error), invalid, "store");
  FAILS(ringkv_put(store, NULL, NULL, 1, BYTES("v"), NULL, &error), invalid, "key");
  FAILS(ringkv_put(store, NULL, BYTES("k"), NULL, 1, NULL, &error), invalid, "value");
  FAILS(ringkv_get(store, NULL, BYTES("k"), NULL, &error), invalid, "entry");
  FAILS(ringkv_modify(store, NULL, BYTES("k"), NULL, NULL, NULL, &error), invalid, "function");
  FAILS(ringkv_get_many(store, NULL, 1, NULL, NULL, &results, &error), invalid, "keys");
  FAILS(ringkv_put_many(store, NULL, NULL, &results, &error), invalid, "batch");
  FAILS(ringkv_scan_next(NULL, &entry, &error), invalid, "scan");
  FAILS(ringkv_wait_until_joined(NULL, NULL, &error), invalid, "store");
  FAILS(ringkv_close(NULL, &error), invalid, "store");
  REQUIRE(ringkv_options_set_name(NULL, "n") == invalid);
  char reworded[] = "..........";
  REQUIRE(ringkv_message_for_python(NULL, reworded, sizeof reworded) == 0);
  REQUIRE(ringkv_message_for_python("ringkv_options_set_tls", reworded, 7) == 8 && reworded[0] == '.');
  REQUIRE(ringkv_message_for_python("ringkv_options_set_tls", reworded, 8) == 8);
  REQUIRE(strcmp(reworded, "tls=True..") == 0);
  REQUIRE(!ringkv_entry_key(NULL, NULL) && !ringkv_results_entry(NULL, 0) && !ringkv_store_name(NULL));
  ringkv_store_free(NULL);
  ringkv_error_free(NULL);
}

static void test_a_flat_get_hands_out_only_what_does_not_fit(ringkv_store_t* store) {
  static ringkv_flat_t flat;
  static const char large[sizeof flat.bytes] = "large";
  REQUIRE(ringkv_flat_get(store, NULL, BYTES("flat"), &flat) == RINGKV_FLAT_NO_VALUE);
  OK(ringkv_put(store, NULL, BYTES("flat"), BYTES("a\0b"), NULL, &error));
  REQUIRE(ringkv_flat_get(store, NULL, BYTES("flat"), &flat) == 3 && !flat.entry && !flat.error);
  REQUIRE(memcmp(flat.bytes, "a\0b", 3) == 0 && memcmp(flat.bytes + flat.ends[1], "flat", 4) == 0);

  OK(ringkv_put(store, NULL, BYTES("flat"), large, sizeof large, NULL, &error));
  REQUIRE(ringkv_flat_get(store, NULL, BYTES("flat"), &flat) == RINGKV_FLAT_UNFIT);
  REQUIRE(has_value(flat.entry, large, sizeof large));
  ringkv_entry_free(flat.entry);
  OK(ringkv_delete(store, NULL, BYTES("flat"), NULL, &error));

  REQUIRE(ringkv_flat_get(NULL, NULL, BYTES("flat"), &flat) == RINGKV_FLAT_FAILED && !flat.entry);
  REQUIRE(ringkv_error_code(flat.error) == RINGKV_INVALID_ARGUMENT);
  ringkv_error_free(flat.error);
  REQUIRE(ringkv_flat_get(store, NULL, BYTES("flat"), NULL) == RINGKV_FLAT_FAILED);
  REQUIRE(ringkv_flat_entry(NULL, &flat) == RINGKV_FLAT_FAILED);
  REQUIRE(ringkv_flat_receipt(NULL, &flat) == RINGKV_FLAT_FAILED);
}

static void test_a_failed_setter_fails_the_call(ringkv_store_t* store) {
  ringkv_request_options_t* options = ringkv_request_options_create();
  REQUIRE(ringkv_request_options_set_ttl(options, UINT64_MAX) == RINGKV_INVALID_ARGUMENT);
  ringkv_request_options_set_w(options, 1);
  FAILS(ringkv_put(store, options, BYTES("k"), BYTES("v"), NULL, &error), RINGKV_INVALID_ARGUMENT, "set_ttl");
  ringkv_request_options_free(options);

  // No std::string can have this size, so the setter meets a C++ exception.
  options = ringkv_request_options_create();
  REQUIRE(ringkv_request_options_set_context(options, "", SIZE_MAX / 2) == RINGKV_INTERNAL);
  FAILS(ringkv_put(store, options, BYTES("k"), BYTES("v"), NULL, &error), RINGKV_INTERNAL, "exception");
  ringkv_request_options_free(options);
  REQUIRE(!exists(store, BYTES("k")));
}

// Frees the store.
static void test_calls_after_close_fail(ringkv_store_t* store) {
  ringkv_scan_t* scan = NULL;
  const ringkv_entry_t* entry = NULL;
  OK(ringkv_scan(store, NULL, NULL, 0, &scan, &error));
  OK(ringkv_close(store, &error));
  OK(ringkv_close(store, &error));
  FAILS(ringkv_delete(store, NULL, BYTES("k"), NULL, &error), RINGKV_CLOSED, "closed");
  ringkv_store_free(store);
  FAILS(ringkv_scan_next(scan, &entry, &error), RINGKV_CLOSED, "closed");
  ringkv_scan_free(scan);
}

static void test_counters(ringkv_store_t* store) {
  int64_t value = 0;
  OK(ringkv_put(store, NULL, BYTES("count"), BYTES("5"), NULL, &error));
  OK(ringkv_increment(store, NULL, BYTES("count"), -7, &value, &error));
  REQUIRE(value == -2 && holds_only(store, BYTES("count"), BYTES("-2")));
  FAILS(ringkv_increment(store, NULL, BYTES("count"), INT64_MIN, NULL, &error), RINGKV_INVALID_ARGUMENT,
        "64 bits");
}

static void test_an_update_has_a_result_for_each_operation(ringkv_store_t* store) {
  ringkv_operations_t* operations = ringkv_operations_create();
  OK(ringkv_operations_add(operations, RINGKV_OP_HASH_SET));
  OK(ringkv_operations_add_item(operations, BYTES("a\0b"), BYTES("x\0y")));
  OK(ringkv_operations_add(operations, RINGKV_OP_INCREMENT));
  OK(ringkv_operations_add(operations, RINGKV_OP_READ));
  OK(ringkv_operations_add(operations, RINGKV_OP_DELETE));
  ringkv_update_result_t* result = NULL;
  FAILS(ringkv_update(store, NULL, BYTES("hash"), operations, &result, &error), RINGKV_INVALID_ARGUMENT,
        ringkv_fault_message(RINGKV_FAULT_WRONG_TYPE));

  ringkv_request_options_t* options = ringkv_request_options_create();
  OK(ringkv_request_options_set_keep_going(options, 1));
  OK(ringkv_update(store, options, BYTES("hash"), operations, &result, &error));
  REQUIRE(ringkv_update_result_count(result) == 4 && ringkv_update_result_written(result));
  REQUIRE(ringkv_update_result_number(result, 0) == 1 && ringkv_update_result_entry(result, 0) == NULL);
  REQUIRE(ringkv_update_result_fault(result, 1) == RINGKV_FAULT_WRONG_TYPE);
  const ringkv_entry_t* entry = ringkv_update_result_entry(result, 2);
  REQUIRE(ringkv_entry_type(entry) == RINGKV_TYPE_HASH && ringkv_entry_item_count(entry) == 1);
  size_t size = 0;
  REQUIRE(memcmp(ringkv_entry_item_name(entry, 0, &size), "a\0b", 4) == 0 && size == 3);
  REQUIRE(memcmp(ringkv_entry_item_value(entry, 0, &size), "x\0y", 4) == 0 && size == 3);
  REQUIRE(ringkv_entry_item_name(entry, 1, NULL) == NULL && ringkv_update_result_entry(result, 4) == NULL);
  ringkv_update_result_free(result);
  ringkv_request_options_free(options);

  FAILS(ringkv_update(store, NULL, BYTES("hash"), NULL, NULL, &error), RINGKV_INVALID_ARGUMENT, "operations");
  REQUIRE(ringkv_operations_add(operations, 11) == RINGKV_INVALID_ARGUMENT);
  FAILS(ringkv_update(store, NULL, BYTES("hash"), operations, NULL, &error), RINGKV_INVALID_ARGUMENT,
        "ringkv_operations_add");
  ringkv_operations_free(operations);
}

static void test_calls(ringkv_store_t* store) {
  test_put_get_and_delete(store);
  test_siblings_context_and_expiry(store);
  test_modify(store);
  test_many_keys_have_a_result_each(store);
  test_scan_walks_all_pages(store);
  test_counters(store);
  test_an_update_has_a_result_for_each_operation(store);
  test_waits(store);
  test_null_arguments_are_errors(store);
  test_a_failed_setter_fails_the_call(store);
  test_a_flat_get_hands_out_only_what_does_not_fit(store);
}

// ---- Ordered buckets and watches

static void test_a_bucket_is_created_once(ringkv_store_t* store, const char* name) {
  ringkv_bucket_options_t* options = ringkv_bucket_options_create();
  OK(ringkv_bucket_options_set_separator(options, BYTES("/")));
  OK(ringkv_create_bucket(store, name, options, &error));
  FAILS(ringkv_create_bucket(store, name, NULL, &error), RINGKV_INVALID_ARGUMENT, "exists already");
  OK(ringkv_bucket_options_set_exist_ok(options, 1));
  OK(ringkv_create_bucket(store, name, options, &error));
  OK(ringkv_bucket_options_set_separator(options, BYTES(":")));
  FAILS(ringkv_create_bucket(store, name, options, &error), RINGKV_INVALID_ARGUMENT,
        "exists with the separator");
  FAILS(ringkv_create_bucket(store, NULL, NULL, &error), RINGKV_INVALID_ARGUMENT, "name");
  ringkv_bucket_options_free(options);
}

static ringkv_request_options_t* options_for(const char* bucket) {
  ringkv_request_options_t* options = ringkv_request_options_create();
  OK(ringkv_request_options_set_bucket(options, bucket));
  return options;
}

// A NULL key stands for the end of the scan.
static int next_key_is(ringkv_scan_t* scan, const char* key) {
  const ringkv_entry_t* entry = NULL;
  OK(ringkv_scan_next(scan, &entry, &error));
  if (key == NULL || entry == NULL) return key == NULL && entry == NULL;
  return strcmp(ringkv_entry_key(entry, NULL), key) == 0;
}

static void test_a_range_comes_in_order_with_contexts(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_for(bucket);
  const char* const keys[] = {"a/3", "a/1", "b/2", "a/4", "a/2"};
  for (int i = 0; i < 5; ++i) OK(ringkv_put(store, options, keys[i], 3, BYTES("old"), NULL, &error));
  OK(ringkv_request_options_set_range(options, BYTES("a/2"), BYTES("a/4")));
  ringkv_scan_t* scan = NULL;
  OK(ringkv_scan(store, options, BYTES("a/"), &scan, &error));
  REQUIRE(next_key_is(scan, "a/2") && ringkv_scan_buffered_count(scan) == 1);
  REQUIRE(next_key_is(scan, "a/3") && next_key_is(scan, NULL));
  ringkv_scan_free(scan);

  OK(ringkv_request_options_set_range(options, NULL, 0, BYTES("a/4")));
  OK(ringkv_request_options_set_reverse(options, 1));
  OK(ringkv_request_options_set_page_size(options, 1));
  OK(ringkv_request_options_set_wait(options, 600000));  // A reverse scan must not wait at its end.
  OK(ringkv_scan(store, options, BYTES("a/"), &scan, &error));
  REQUIRE(next_key_is(scan, "a/3") && next_key_is(scan, "a/2"));
  const ringkv_entry_t* entry = NULL;
  OK(ringkv_scan_next(scan, &entry, &error));
  size_t size = 0;
  const char* context = ringkv_entry_context(entry, &size);
  OK(ringkv_request_options_set_context(options, context, size));
  REQUIRE(next_key_is(scan, NULL));
  ringkv_scan_free(scan);

  ringkv_entry_t* read = NULL;
  OK(ringkv_put(store, options, BYTES("a/1"), BYTES("new"), NULL, &error));
  OK(ringkv_get(store, options, BYTES("a/1"), &read, &error));
  REQUIRE(ringkv_entry_value_count(read) == 1 && has_value(read, BYTES("new")));
  ringkv_entry_free(read);
  ringkv_request_options_free(options);
}

static void test_a_scan_with_a_wait_follows_its_range(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_for(bucket);
  OK(ringkv_request_options_set_wait(options, 1));
  ringkv_scan_t* scan = NULL;
  OK(ringkv_scan(store, options, BYTES("log/"), &scan, &error));
  REQUIRE(next_key_is(scan, NULL));
  OK(ringkv_put(store, options, BYTES("log/2"), BYTES(""), NULL, &error));
  REQUIRE(next_key_is(scan, "log/2") && next_key_is(scan, NULL));
  OK(ringkv_put(store, options, BYTES("log/1"), BYTES(""), NULL, &error));
  OK(ringkv_put(store, options, BYTES("log/3"), BYTES(""), NULL, &error));
  REQUIRE(next_key_is(scan, "log/3"));

  ringkv_request_options_cancel(options);
  ringkv_request_options_free(options);
  const ringkv_entry_t* entry = NULL;
  FAILS(ringkv_scan_next(scan, &entry, &error), RINGKV_CANCELLED, "cancelled");
  ringkv_scan_free(scan);
}

static void* cancel_waits(void* options) {
  ringkv_request_options_cancel(options);
  return NULL;
}

static void test_a_watch_returns_each_new_state(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_for(bucket);
  ringkv_entry_t* absent = NULL;
  OK(ringkv_watch(store, options, BYTES("w"), NULL, &absent, &error));
  REQUIRE(absent != NULL && ringkv_entry_value_count(absent) == 0);
  ringkv_entry_t* entry = NULL;
  OK(ringkv_request_options_set_wait(options, 1));
  OK(ringkv_watch(store, options, BYTES("w"), ringkv_entry_cursor(absent), &entry, &error));
  REQUIRE(entry == NULL);

  OK(ringkv_request_options_set_wait(options, 600000));
  OK(ringkv_put(store, options, BYTES("w"), BYTES("on"), NULL, &error));
  OK(ringkv_watch(store, options, BYTES("w"), ringkv_entry_cursor(absent), &entry, &error));
  REQUIRE(has_value(entry, BYTES("on")));
  ringkv_entry_free(absent);

  pthread_t thread;
  ringkv_entry_t* none = NULL;
  REQUIRE(pthread_create(&thread, NULL, cancel_waits, options) == 0);
  FAILS(ringkv_watch(store, options, BYTES("w"), ringkv_entry_cursor(entry), &none, &error), RINGKV_CANCELLED,
        "cancelled");
  REQUIRE(pthread_join(thread, NULL) == 0);
  FAILS(ringkv_watch(store, NULL, BYTES("w"), NULL, NULL, &error), RINGKV_INVALID_ARGUMENT, "entry");
  FAILS(ringkv_watch(NULL, NULL, BYTES("w"), NULL, &none, &error), RINGKV_INVALID_ARGUMENT, "store");
  ringkv_entry_free(entry);
  ringkv_request_options_free(options);
}

static void test_a_watch_of_a_group_reports_a_delete(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_for(bucket);
  ringkv_group_changes_t* first = NULL;
  ringkv_group_changes_t* next = NULL;
  OK(ringkv_put(store, options, BYTES("flags/a"), BYTES("on"), NULL, &error));
  OK(ringkv_watch_group(store, options, BYTES("flags/"), NULL, &first, &error));
  REQUIRE(ringkv_group_changes_count(first) == 1 && !ringkv_group_changes_more(first));
  REQUIRE(has_value(ringkv_group_changes_entry(first, 0), BYTES("on")));
  REQUIRE(ringkv_group_changes_entry(first, 1) == NULL && ringkv_group_changes_cursor(NULL) == NULL);

  OK(ringkv_delete(store, options, BYTES("flags/a"), NULL, &error));
  OK(ringkv_watch_group(store, options, BYTES("flags/"), ringkv_group_changes_cursor(first), &next, &error));
  REQUIRE(ringkv_group_changes_count(next) == 1 && ringkv_group_changes_replaced(next) == 0);
  REQUIRE(ringkv_entry_value_count(ringkv_group_changes_entry(next, 0)) == 0);
  REQUIRE(ringkv_group_changes_slice(next, 0) == ringkv_group_changes_slice(first, 0));
  ringkv_group_changes_free(first);
  ringkv_group_changes_free(next);

  FAILS(ringkv_watch_group(store, options, BYTES("flags/"), "damaged", &next, &error),
        RINGKV_INVALID_ARGUMENT, "cursor");
  FAILS(ringkv_mirror_error(NULL, &error), RINGKV_INVALID_ARGUMENT, "mirror");
  ringkv_request_options_free(options);
}

static void test_ranges_and_watches(ringkv_store_t* store, const char* bucket) {
  test_a_bucket_is_created_once(store, bucket);
  test_a_range_comes_in_order_with_contexts(store, bucket);
  test_a_scan_with_a_wait_follows_its_range(store, bucket);
  test_a_watch_returns_each_new_state(store, bucket);
  test_a_watch_of_a_group_reports_a_delete(store, bucket);
}

static void count_line(void* lines, int severity, const char* module, const char* message) {
  if (severity >= RINGKV_LOG_INFO && *module != '\0' && *message != '\0')
    __atomic_add_fetch((int*)lines, 1, __ATOMIC_RELAXED);
}

static ringkv_request_options_t* options_of_new_consistent_bucket(ringkv_store_t* store, const char* name) {
  ringkv_bucket_options_t* bucket = ringkv_bucket_options_create();
  OK(ringkv_bucket_options_set_conflict(bucket, "consistent"));
  OK(ringkv_create_bucket(store, name, bucket, &error));
  ringkv_bucket_options_free(bucket);
  ringkv_request_options_t* options = ringkv_request_options_create();
  OK(ringkv_request_options_set_bucket(options, name));
  return options;
}

static uint64_t revision_of(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key) {
  ringkv_entry_t* entry = NULL;
  OK(ringkv_get(store, options, key, strlen(key), &entry, &error));
  const uint64_t revision = ringkv_entry_revision(entry);
  ringkv_entry_free(entry);
  return revision;
}

static int condition_failed_at(ringkv_code_t returned, uint64_t revision) {
  return ringkv_error_revision(error) == revision && failed_with(returned, RINGKV_CONDITION_FAILED, "");
}

static void test_conditions(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_of_new_consistent_bucket(store, bucket);
  ringkv_receipt_t* receipt = NULL;
  OK(ringkv_request_options_set_if_revision(options, 0));
  OK(ringkv_put(store, options, BYTES("stock"), BYTES("5"), &receipt, &error));
  const uint64_t first = ringkv_receipt_revision(receipt);
  ringkv_receipt_free(receipt);
  REQUIRE(first > 0 && revision_of(store, options, "stock") == first);

  int64_t stock = 0;
  REQUIRE(condition_failed_at(ringkv_put(store, options, BYTES("stock"), BYTES("9"), NULL, &error), first));
  REQUIRE(condition_failed_at(ringkv_increment(store, options, BYTES("stock"), -1, &stock, &error), first));
  OK(ringkv_request_options_set_if_revision(options, first));
  OK(ringkv_increment(store, options, BYTES("stock"), -1, &stock, &error));
  const uint64_t second = revision_of(store, options, "stock");
  REQUIRE(stock == 4 && second > first);

  REQUIRE(condition_failed_at(ringkv_delete(store, options, BYTES("stock"), NULL, &error), second));
  OK(ringkv_request_options_set_if_revision(options, second));
  OK(ringkv_delete(store, options, BYTES("stock"), &receipt, &error));
  REQUIRE(ringkv_receipt_revision(receipt) == 0 && revision_of(store, options, "stock") == 0);
  ringkv_receipt_free(receipt);
  REQUIRE(condition_failed_at(ringkv_delete(store, options, BYTES("stock"), NULL, &error), 0));

  OK(ringkv_request_options_set_bucket(options, ""));
  FAILS(ringkv_put(store, options, BYTES("stock"), BYTES("9"), NULL, &error), RINGKV_INVALID_ARGUMENT,
        "consistent");
  REQUIRE(!exists(store, BYTES("stock")));
  REQUIRE(ringkv_entry_revision(NULL) == 0 && ringkv_receipt_revision(NULL) == 0 &&
          ringkv_error_revision(NULL) == 0);
  ringkv_request_options_free(options);
}

struct rival {
  ringkv_store_t* store;
  const ringkv_request_options_t* options;
  int writes_left;
  int calls;
};

static void decide_after_rival(ringkv_modification_t* modification) {
  struct rival* rival = ringkv_modification_argument(modification);
  ++rival->calls;
  if (rival->writes_left-- > 0)
    OK(ringkv_put(rival->store, rival->options, BYTES("m"), BYTES("rival"), NULL, NULL));
  OK(ringkv_modification_put(modification, BYTES("mine")));
}

static void test_attempts_of_modify(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_of_new_consistent_bucket(store, bucket);
  struct rival first_rival = {store, options, 2, 0};
  OK(ringkv_modify(store, options, BYTES("m"), decide_after_rival, &first_rival, NULL, &error));
  REQUIRE(first_rival.calls == 3);

  struct rival rival = {store, options, 3, 0};
  OK(ringkv_request_options_set_attempts(options, 1));
  FAILS(ringkv_modify(store, options, BYTES("m"), decide_after_rival, &rival, NULL, &error),
        RINGKV_CONDITION_FAILED, "");
  REQUIRE(rival.calls == 1);

  ringkv_receipt_t* receipt = NULL;
  OK(ringkv_request_options_set_attempts(options, 3));
  OK(ringkv_modify(store, options, BYTES("m"), decide_after_rival, &rival, &receipt, &error));
  REQUIRE(rival.calls == 4 && ringkv_receipt_revision(receipt) == revision_of(store, options, "m"));
  ringkv_receipt_free(receipt);

  OK(ringkv_request_options_set_if_revision(options, 0));
  FAILS(ringkv_modify(store, options, BYTES("m"), decide_after_rival, &rival, NULL, &error),
        RINGKV_INVALID_ARGUMENT, "if_revision");
  REQUIRE(rival.calls == 4);
  ringkv_request_options_free(options);
}

static void test_locks(ringkv_store_t* store, const char* bucket) {
  ringkv_bucket_options_t* consistent = ringkv_bucket_options_create();
  ringkv_bucket_options_set_conflict(consistent, "consistent");
  OK(ringkv_create_bucket(store, bucket, consistent, &error));
  ringkv_bucket_options_free(consistent);
  ringkv_request_options_t* options = ringkv_request_options_create();
  ringkv_request_options_set_bucket(options, bucket);
  ringkv_lock_t* locks[3] = {NULL};
  for (int i = 0; i < 3; ++i) OK(ringkv_lock(store, options, BYTES("job"), 600000, "ada", &locks[i], &error));
  ringkv_request_options_free(options);

  OK(ringkv_lock_acquire(locks[0], RINGKV_WAIT_FOR_EVER, &error));
  OK(ringkv_lock_check(locks[0], &error));
  REQUIRE(ringkv_lock_remaining_ms(locks[0]) > 0 && !ringkv_lock_wait_lost(locks[0], 0));
  FAILS(ringkv_lock_acquire(locks[1], 0, &error), RINGKV_CONDITION_FAILED, "ada");
  OK(ringkv_lock_release(locks[0], &error));
  FAILS(ringkv_lock_check(locks[0], &error), RINGKV_CONDITION_FAILED, "released");
  OK(ringkv_lock_acquire(locks[2], 0, &error));
  REQUIRE(ringkv_lock_token(locks[2]) > ringkv_lock_token(locks[0]) && ringkv_lock_token(locks[1]) == 0);
  for (int i = 0; i < 3; ++i) ringkv_lock_free(locks[i]);

  FAILS(ringkv_lock_acquire(NULL, 0, &error), RINGKV_INVALID_ARGUMENT, "lock must not be NULL");
  REQUIRE(ringkv_lock_token(NULL) == 0 && ringkv_lock_wait_lost(NULL, RINGKV_WAIT_FOR_EVER));
}

static void test_a_bucket_is_changed_and_dropped(ringkv_store_t* store) {
  ringkv_bucket_options_t* options = ringkv_bucket_options_create();
  OK(ringkv_create_bucket(store, "brief", NULL, &error));
  ringkv_bucket_options_set_ttl(options, 60000);
  OK(ringkv_change_bucket(store, "brief", options, &error));
  ringkv_bucket_options_set_conflict(options, "siblings");
  FAILS(ringkv_change_bucket(store, "brief", options, &error), RINGKV_INVALID_ARGUMENT, "can't be changed");
  FAILS(ringkv_drop_bucket(store, NULL, NULL, &error), RINGKV_INVALID_ARGUMENT, "name");
  OK(ringkv_drop_bucket(store, "brief", NULL, &error));
  OK(ringkv_create_bucket(store, "brief", NULL, &error));
  ringkv_bucket_options_free(options);
}

static void add_or_drop_index(ringkv_store_t* store, const char* bucket, int drops) {
  const char* const fields[] = {"status", "n:number"};
  ringkv_bucket_options_t* options = ringkv_bucket_options_create();
  OK(ringkv_bucket_options_add_index(options, "by-n", drops ? 0 : 2, drops ? NULL : fields));
  OK(ringkv_change_bucket(store, bucket, options, &error));
  REQUIRE(ringkv_bucket_options_add_index(options, "other", 1, NULL) == RINGKV_INVALID_ARGUMENT);
  FAILS(ringkv_change_bucket(store, bucket, options, &error), RINGKV_INVALID_ARGUMENT, "fields");
  ringkv_bucket_options_free(options);
}

static const ringkv_entry_t* first_row_once_built(ringkv_scan_t* scan) {
  const ringkv_entry_t* entry = NULL;
  while (ringkv_scan_next(scan, &entry, &error) != RINGKV_OK) {
    REQUIRE(ringkv_error_reason(error) == RINGKV_REASON_INDEX_BUILDING);
    ringkv_error_free(error);
  }
  REQUIRE(entry != NULL);
  return entry;
}

static void test_indexes(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_of_new_consistent_bucket(store, bucket);
  OK(ringkv_put(store, options, BYTES("a"), BYTES("{\"status\": \"open\", \"n\": 10}"), NULL, &error));
  OK(ringkv_put(store, options, BYTES("b"), BYTES("{\"status\": \"open\", \"n\": 9}"), NULL, &error));
  OK(ringkv_put(store, options, BYTES("c"), BYTES("{\"status\": \"open\", \"n\": -1}"), NULL, &error));
  OK(ringkv_put(store, options, BYTES("d"), BYTES("{\"status\": \"shut\", \"n\": 5}"), NULL, &error));
  const uint64_t revision = revision_of(store, options, "b");
  add_or_drop_index(store, bucket, 0);

  OK(ringkv_request_options_set_index(options, "by-n"));
  OK(ringkv_request_options_add_equal(options, BYTES("open")));
  OK(ringkv_request_options_set_range(options, BYTES("0"), NULL, 0));
  OK(ringkv_request_options_set_keys_only(options, 1));
  ringkv_scan_t* scan = NULL;
  OK(ringkv_scan(store, options, NULL, 0, &scan, &error));
  const ringkv_entry_t* entry = first_row_once_built(scan);
  REQUIRE(strcmp(ringkv_entry_key(entry, NULL), "b") == 0 && ringkv_entry_revision(entry) == revision);
  OK(ringkv_request_options_set_after(options, ringkv_entry_cursor(entry)));
  ringkv_scan_free(scan);
  OK(ringkv_scan(store, options, NULL, 0, &scan, &error));
  REQUIRE(next_key_is(scan, "a") && next_key_is(scan, NULL));
  ringkv_scan_free(scan);

  OK(ringkv_request_options_set_index(options, "by-n"));  // This removes the value "open".
  OK(ringkv_request_options_add_equal(options, BYTES("shut")));
  OK(ringkv_request_options_set_after(options, NULL));
  OK(ringkv_scan(store, options, NULL, 0, &scan, &error));
  REQUIRE(next_key_is(scan, "d") && next_key_is(scan, NULL));
  ringkv_scan_free(scan);

  add_or_drop_index(store, bucket, 1);
  OK(ringkv_scan(store, options, NULL, 0, &scan, &error));
  const ringkv_code_t code = ringkv_scan_next(scan, &entry, &error);
  REQUIRE(ringkv_error_reason(error) == RINGKV_REASON_NO_SUCH_INDEX);
  FAILS(code, RINGKV_INVALID_ARGUMENT, "by-n");
  ringkv_scan_free(scan);

  OK(ringkv_request_options_set_after(options, "cursor"));
  OK(ringkv_request_options_set_wait(options, 1));
  FAILS(ringkv_scan(store, options, NULL, 0, &scan, &error), RINGKV_INVALID_ARGUMENT, "no cursor");
  OK(ringkv_request_options_set_index(options, NULL));
  REQUIRE(ringkv_request_options_add_equal(options, BYTES("open")) == RINGKV_INVALID_ARGUMENT);
  FAILS(ringkv_scan(store, options, NULL, 0, &scan, &error), RINGKV_INVALID_ARGUMENT, "set the index first");
  ringkv_request_options_free(options);
}

static void test_a_site_is_listed_and_renamed(ringkv_store_t* store) {
  OK(ringkv_rename_site(store, "default", "eu", &error));
  FAILS(ringkv_rename_site(store, "eu", NULL, &error), RINGKV_INVALID_ARGUMENT, "new_name");
  FAILS(ringkv_list_sites(store, NULL, &error), RINGKV_INVALID_ARGUMENT, "sites");

  ringkv_sites_t* sites = NULL;
  OK(ringkv_list_sites(store, &sites, &error));
  REQUIRE(ringkv_sites_count(sites) == 1 && ringkv_sites_is_own(sites, 0));
  REQUIRE(strcmp(ringkv_sites_name(sites, 0), "eu") == 0 &&
          strcmp(ringkv_sites_state(sites, 0), "serving") == 0);
  REQUIRE(ringkv_sites_replicas(sites, 0) == 1 && ringkv_sites_voters(sites, 0) == 1);
  REQUIRE(ringkv_sites_nodes(sites, 0) == 1 && ringkv_sites_nodes_up(sites, 0) == 1);
  double seconds = 1;
  REQUIRE(!ringkv_sites_round_trip(sites, 0, &seconds) && seconds == 0);
  REQUIRE(ringkv_sites_name(sites, 1) == NULL && ringkv_sites_nodes(NULL, 0) == 0);
  REQUIRE(!ringkv_sites_lag(sites, 1, NULL));
  ringkv_sites_free(sites);
}

// A consistent bucket refuses the local scope, which shows that the option arrives.
static void test_scopes(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_of_new_consistent_bucket(store, bucket);
  OK(ringkv_request_options_set_scope(options, RINGKV_SCOPE_GLOBAL));
  OK(ringkv_put(store, options, BYTES("k"), BYTES("v"), NULL, &error));
  OK(ringkv_request_options_set_scope(options, RINGKV_SCOPE_LOCAL));
  FAILS(ringkv_put(store, options, BYTES("k"), BYTES("v"), NULL, &error), RINGKV_INVALID_ARGUMENT,
        "consistent");
  REQUIRE(ringkv_request_options_set_scope(options, 2) == RINGKV_INVALID_ARGUMENT);
  ringkv_request_options_free(options);

  ringkv_bucket_options_t* settings = ringkv_bucket_options_create();
  OK(ringkv_bucket_options_set_conflict(settings, "consistent"));
  OK(ringkv_bucket_options_set_scope(settings, RINGKV_SCOPE_LOCAL));
  FAILS(ringkv_create_bucket(store, "never", settings, &error), RINGKV_INVALID_ARGUMENT, "consistent");
  ringkv_bucket_options_free(settings);
}

static void test_atomic_writes(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_of_new_consistent_bucket(store, bucket);
  ringkv_operations_t* operations = ringkv_operations_create();
  OK(ringkv_operations_add(operations, RINGKV_OP_INCREMENT));
  OK(ringkv_operations_set_amount(operations, 2));
  OK(ringkv_operations_add(operations, RINGKV_OP_AT_MOST));
  OK(ringkv_operations_set_amount(operations, 3));
  ringkv_atomic_t* atomic = ringkv_atomic_create();
  OK(ringkv_atomic_add(atomic, RINGKV_ATOMIC_PUT, BYTES("order")));
  OK(ringkv_atomic_set_value(atomic, BYTES("paid")));
  OK(ringkv_atomic_add(atomic, RINGKV_ATOMIC_UPDATE, BYTES("sold")));
  OK(ringkv_atomic_set_operations(atomic, operations));
  OK(ringkv_atomic_add(atomic, RINGKV_ATOMIC_GET, BYTES("absent")));

  ringkv_results_t* results = NULL;
  OK(ringkv_atomic_write(store, options, atomic, &results, &error));
  REQUIRE(ringkv_results_count(results) == 3 && ringkv_results_update(results, 0) == NULL);
  REQUIRE(ringkv_receipt_revision(ringkv_results_receipt(results, 0)) > 0);
  REQUIRE(ringkv_update_result_number(ringkv_results_update(results, 1), 1) == 2);
  REQUIRE(strcmp(ringkv_entry_key(ringkv_results_entry(results, 2), NULL), "absent") == 0);
  ringkv_results_free(results);

  ringkv_code_t code = ringkv_atomic_write(store, options, atomic, &results, &error);
  REQUIRE(ringkv_error_index(error) == 1 && ringkv_error_reason(error) == RINGKV_REASON_OUT_OF_BOUNDS);
  FAILS(code, RINGKV_CONDITION_FAILED, "at most 3");
  REQUIRE(results == NULL && ringkv_error_index(NULL) == -1);

  OK(ringkv_request_options_set_if_revision(options, 0));
  FAILS(ringkv_atomic_write(store, options, atomic, NULL, &error), RINGKV_INVALID_ARGUMENT, "if_revision");
  FAILS(ringkv_atomic_write(store, NULL, NULL, NULL, &error), RINGKV_INVALID_ARGUMENT, "atomic");
  REQUIRE(ringkv_operations_add(operations, 14) == RINGKV_INVALID_ARGUMENT);
  REQUIRE(ringkv_atomic_add(atomic, 5, BYTES("k")) == RINGKV_INVALID_ARGUMENT);
  code = ringkv_atomic_write(store, NULL, atomic, NULL, &error);
  REQUIRE(ringkv_error_index(error) == 3);
  FAILS(code, RINGKV_INVALID_ARGUMENT, "ringkv_atomic_add: entry 3");
  ringkv_atomic_free(atomic);
  ringkv_operations_free(operations);
  ringkv_request_options_free(options);
}

static void change_unless_taken(ringkv_transaction_t* transaction) {
  ringkv_entry_t* entry = NULL;
  OK(ringkv_transaction_get(transaction, NULL, BYTES("taken"), &entry, NULL));
  ringkv_transaction_add(transaction, ringkv_transaction_argument(transaction));
  if (ringkv_entry_value_count(entry) == 0) {
    ringkv_transaction_commit(transaction);
  } else {
    ringkv_transaction_fail(transaction);
  }
  ringkv_entry_free(entry);
}

static void test_transactions(ringkv_store_t* store, const char* bucket) {
  ringkv_request_options_t* options = options_of_new_consistent_bucket(store, bucket);
  ringkv_atomic_t* changes = ringkv_atomic_create();
  OK(ringkv_atomic_add(changes, RINGKV_ATOMIC_PUT, BYTES("taken")));
  FAILS(ringkv_transact(store, options, NULL, NULL, &error), RINGKV_INVALID_ARGUMENT, "function");
  OK(ringkv_transact(store, options, change_unless_taken, changes, &error));
  FAILS(ringkv_transact(store, options, change_unless_taken, changes, &error), RINGKV_CANCELLED, "failed");
  OK(ringkv_atomic_add(changes, RINGKV_ATOMIC_GET, BYTES("k")));
  FAILS(ringkv_transact(store, options, change_unless_taken, changes, &error), RINGKV_INVALID_ARGUMENT,
        "ringkv_transaction_add");
  ringkv_atomic_free(changes);
  ringkv_request_options_free(options);
}

static void test_a_peer_and_its_client(const char* directory) {
  int log_lines = 0;
  ringkv_store_t* peer = NULL;
  ringkv_options_t* options = ringkv_options_create();
  ringkv_options_set_bootstrap(options, 1);
  ringkv_options_set_replicas(options, 1);
  ringkv_options_set_partitions(options, 16);
  ringkv_options_set_name(options, "n1");
  ringkv_options_set_client_address(options, "127.0.0.1:0");
  ringkv_options_set_http_address(options, "127.0.0.1:0");
  ringkv_options_add_http_host(options, "kv.example.com");
  ringkv_options_set_log(options, count_line, &log_lines);
  OK(ringkv_open(directory, options, &peer, &error));
  ringkv_options_free(options);
  REQUIRE(strcmp(ringkv_store_name(peer), "n1") == 0 && strcmp(ringkv_store_peer_address(peer), "") == 0);

  ringkv_store_t* client = NULL;
  FAILS(ringkv_open(directory, NULL, &client, &error), RINGKV_FORBIDDEN, directory);
  ringkv_client_options_t* client_options = ringkv_client_options_create();
  FAILS(ringkv_connect(client_options, &client, &error), RINGKV_INVALID_ARGUMENT, "node");
  ringkv_client_options_add_node(client_options, ringkv_store_client_address(peer));
  OK(ringkv_connect(client_options, &client, &error));
  ringkv_client_options_free(client_options);

  REQUIRE(strncmp(ringkv_store_http_address(peer), "127.0.0.1:", 10) == 0);
  REQUIRE(strcmp(ringkv_store_http_address(peer), "127.0.0.1:0") != 0);
  REQUIRE(strcmp(ringkv_store_http_address(client), "") == 0);

  test_calls(client);
  test_calls(peer);
  test_ranges_and_watches(client, "of-client");
  test_ranges_and_watches(peer, "of-peer");
  test_conditions(client, "conditions-of-client");
  test_conditions(peer, "conditions-of-peer");
  test_attempts_of_modify(client, "attempts-of-client");
  test_attempts_of_modify(peer, "attempts-of-peer");
  test_atomic_writes(client, "atomic-of-client");
  test_atomic_writes(peer, "atomic-of-peer");
  test_transactions(client, "transactions-of-client");
  test_transactions(peer, "transactions-of-peer");
  test_locks(client, "locks-of-client");
  test_locks(peer, "locks-of-peer");
  test_a_bucket_is_changed_and_dropped(client);
  test_indexes(client, "indexes-of-client");
  test_indexes(peer, "indexes-of-peer");
  test_a_site_is_listed_and_renamed(client);
  test_scopes(client, "scopes-of-client");
  test_scopes(peer, "scopes-of-peer");
  test_a_queue_returns_each_tag_once(client);
  test_a_queue_returns_each_tag_once(peer);
  test_calls_after_close_fail(client);
  test_calls_after_close_fail(peer);
  REQUIRE(log_lines > 0);
}

static void test_a_reopened_peer_has_its_data_and_logs_to_a_queue(const char* directory) {
  ringkv_log_queue_t* queue = ringkv_log_queue_create();
  ringkv_options_t* options = ringkv_options_create();
  ringkv_options_set_log_queue(options, queue);
  ringkv_store_t* peer = NULL;
  OK(ringkv_open(directory, options, &peer, &error));
  ringkv_options_free(options);
  REQUIRE(holds_only(peer, BYTES("cart"), BYTES("both")));

  ringkv_log_queue_close(queue);
  int lines = 0;
  int severity = 0;
  const char* module = NULL;
  const char* message = NULL;
  while (ringkv_log_queue_next(queue, &severity, &module, &message))
    count_line(&lines, severity, module, message);
  REQUIRE(lines > 0);
  ringkv_log_queue_free(queue);
  ringkv_store_free(peer);
}

static void test_a_shared_store_is_backed_up_and_restored(const char* folder) {
  char directory[64];
  char backups[64];
  snprintf(directory, sizeof directory, "%s/shared", folder);
  snprintf(backups, sizeof backups, "%s/backups", folder);
  ringkv_store_t* first = NULL;
  ringkv_store_t* second = NULL;
  FAILS(ringkv_open(directory, NULL, &first, &error), RINGKV_INVALID_ARGUMENT,
        "Use ringkv_options_set_bootstrap to");
  ringkv_options_t* options = ringkv_options_create();
  ringkv_options_set_shared(options, 1);
  OK(ringkv_open(directory, options, &first, &error));
  OK(ringkv_open(directory, options, &second, &error));
  ringkv_options_free(options);
  OK(ringkv_put(first, NULL, BYTES("k"), BYTES("v"), NULL, &error));
  ringkv_report_t* report = NULL;
  OK(ringkv_create_backup(second, NULL, backups, &report, &error));
  REQUIRE(strstr(ringkv_report_json(report), ringkv_report_id(report)) &&
          ringkv_report_warning_count(report) == 0);
  ringkv_report_free(report);
  ringkv_store_free(first);

  OK(ringkv_put(second, NULL, BYTES("k"), BYTES("changed"), NULL, &error));
  FAILS(ringkv_restore_backup(second, NULL, backups, NULL, &error), RINGKV_INVALID_ARGUMENT,
        "ringkv_restore_options_set_mode");
  ringkv_restore_options_t* restore = ringkv_restore_options_create();
  ringkv_restore_options_set_mode(restore, RINGKV_RESTORE_EXACT);
  OK(ringkv_restore_backup(second, restore, backups, NULL, &error));
  ringkv_restore_options_free(restore);
  REQUIRE(holds_only(second, BYTES("k"), BYTES("v")));
  ringkv_store_free(second);
}

static int remove_entry(const char* path, const struct stat* status, int kind, struct FTW* walk) {
  (void)status;
  (void)kind;
  (void)walk;
  return remove(path);
}

int main(void) {
  REQUIRE(strcmp(ringkv_code_name(RINGKV_UNKNOWN_OUTCOME), "UNKNOWN_OUTCOME") == 0);
  REQUIRE(strcmp(ringkv_code_name(RINGKV_CONDITION_FAILED), "CONDITION_FAILED") == 0);
  REQUIRE(strcmp(ringkv_code_name(RINGKV_CLOSED), "CLOSED") == 0 && strcmp(ringkv_code_name(-1), "?") == 0);

  char directory[] = "/tmp/ringkv-c-api-XXXXXX";
  REQUIRE(mkdtemp(directory) != NULL);
  test_a_peer_and_its_client(directory);
  test_a_reopened_peer_has_its_data_and_logs_to_a_queue(directory);
  test_a_shared_store_is_backed_up_and_restored(directory);
  REQUIRE(nftw(directory, remove_entry, 16, FTW_DEPTH | FTW_PHYS) == 0);
  printf("the C API of ringkv %s works\n", ringkv_version());
  return 0;
}
