// The C API of ringkv: a peer inside this process, or a client of nodes elsewhere. It is valid C99 and C++.
// docs/c-api.md has an example. The C++ headers describe each call and option in more detail.
//
// Errors. A function that can fail returns a code. If it also has an `error` parameter and that is not NULL,
// it sets *error to NULL on success and to a new error on failure. No C++ exception leaves a function.
//
// Ownership. The caller owns each handle that comes from a _create function or through an output parameter,
// and releases it with the _free function of its type. Outputs are set to NULL on failure. A `const` pointer
// that a function hands out is borrowed: it is valid until the handle that it came from is freed. Functions
// copy their input, so options and buffers can be freed or reused as soon as a call returns.
//
// Bytes. Keys, values and contexts are a pointer and a size, and may hold any bytes. Those that the library
// returns are followed by a NUL, which the size does not count. All other strings end at their first NUL.
//
// NULL. Where an argument is required, NULL gives RINGKV_INVALID_ARGUMENT. Bytes may be NULL if their size is
// 0. An accessor returns 0 or NULL for a NULL handle or an index out of range. Freeing NULL does nothing.
// If memory runs out, an _options_create function doesn't return NULL, which would mean the defaults. It
// returns options with which every setter and every call fails.
//
// Threads. Any number of threads may use one store, and may share a handle that they pass as `const`. Other
// handles need one thread at a time, unless a function says otherwise. No handle may be freed while in use.
// After fork(), a store works only in the parent; ringkv/db.h has the details.
//
// Compatibility. All handles are opaque. Later releases add functions and codes, and change none of these.
#ifndef RINGKV_C_H_
#define RINGKV_C_H_

#include <stddef.h>
#include <stdint.h>

#pragma GCC visibility push(default)
#ifdef __cplusplus
extern "C" {
#endif

typedef struct ringkv_error_t ringkv_error_t;
typedef struct ringkv_options_t ringkv_options_t;
typedef struct ringkv_client_options_t ringkv_client_options_t;
typedef struct ringkv_request_options_t ringkv_request_options_t;
typedef struct ringkv_wait_options_t ringkv_wait_options_t;
typedef struct ringkv_bucket_options_t ringkv_bucket_options_t;
typedef struct ringkv_log_queue_t ringkv_log_queue_t;
typedef struct ringkv_store_t ringkv_store_t;
typedef struct ringkv_entry_t ringkv_entry_t;
typedef struct ringkv_receipt_t ringkv_receipt_t;
typedef struct ringkv_modification_t ringkv_modification_t;
typedef struct ringkv_batch_t ringkv_batch_t;
typedef struct ringkv_results_t ringkv_results_t;
typedef struct ringkv_scan_t ringkv_scan_t;
typedef struct ringkv_token_t ringkv_token_t;
typedef struct ringkv_operations_t ringkv_operations_t;
typedef struct ringkv_update_result_t ringkv_update_result_t;
typedef struct ringkv_lock_t ringkv_lock_t;
typedef struct ringkv_sites_t ringkv_sites_t;
typedef struct ringkv_atomic_t ringkv_atomic_t;
typedef struct ringkv_transaction_t ringkv_transaction_t;
typedef struct ringkv_group_changes_t ringkv_group_changes_t;
typedef struct ringkv_mirror_t ringkv_mirror_t;
typedef struct ringkv_queue_t ringkv_queue_t;
typedef struct ringkv_backup_options_t ringkv_backup_options_t;
typedef struct ringkv_restore_options_t ringkv_restore_options_t;
typedef struct ringkv_report_t ringkv_report_t;

// The library's version, such as "0.9.0".
const char* ringkv_version(void);

// ---- Codes and errors

typedef int ringkv_code_t;
enum {
  RINGKV_OK = 0,
  RINGKV_NOT_FOUND = 1,  // a bucket or a member; a missing key is an entry without values
  RINGKV_INVALID_ARGUMENT = 2,
  RINGKV_TOO_LARGE = 3,
  RINGKV_UNAVAILABLE = 4,
  RINGKV_UNKNOWN_OUTCOME = 5,  // the only code after which a write may have happened
  RINGKV_OVERLOADED = 6,
  RINGKV_TOO_MANY_SIBLINGS = 7,
  RINGKV_STALE_EPOCH = 8,
  RINGKV_FORBIDDEN = 9,
  RINGKV_CORRUPTION = 10,
  RINGKV_OUT_OF_SPACE = 11,
  RINGKV_CONDITION_FAILED = 12,  // see ringkv_error_revision
  RINGKV_CLOSED = 100,           // ringkv_close was called
  RINGKV_CANCELLED = 101,        // the caller gave up an open, a wait, a modify or a transaction
  RINGKV_INTERNAL = 102          // memory ran out, or another C++ exception was caught
};

enum { RINGKV_OUTCOME_OK = 0, RINGKV_OUTCOME_FAILED = 1, RINGKV_OUTCOME_UNKNOWN = 2 };

// A reason tells failures with the same code apart. StatusReason in ringkv/status.h describes each.
enum {
  RINGKV_REASON_NONE = 0,
  RINGKV_REASON_WRONG_TYPE = 1,
  RINGKV_REASON_NO_SUCH_BUCKET = 2,
  RINGKV_REASON_UPDATES_UNSUPPORTED = 3,
  RINGKV_REASON_MEMBER_NOT_PROVED = 4,
  RINGKV_REASON_JOIN_TOKEN = 5,
  RINGKV_REASON_STORE_CLOSED = 6,
  RINGKV_REASON_DIALED_PEER_PORT = 7,
  RINGKV_REASON_DIALED_HTTP_PORT = 8,
  RINGKV_REASON_HTTP_LISTEN_FAILED = 9,
  RINGKV_REASON_RESP_LISTEN_FAILED = 10,
  RINGKV_REASON_CONNECTION_FAILED = 11,
  RINGKV_REASON_WAIT_CANCELLED = 12,
  RINGKV_REASON_CANNOT_PROPOSE = 13,
  RINGKV_REASON_OTHER_SITE = 14,
  RINGKV_REASON_OTHER_CLUSTER = 15,
  RINGKV_REASON_BUCKET_EXISTS = 16,
  RINGKV_REASON_NODE_STOPPING = 17,
  RINGKV_REASON_BUCKET_FULL = 18,
  RINGKV_REASON_OUT_OF_BOUNDS = 19,
  RINGKV_REASON_ATOMIC_UNSUPPORTED = 20,
  RINGKV_REASON_ATOMIC_TOO_LARGE = 21,
  RINGKV_REASON_CUT_LOST = 22,
  RINGKV_REASON_CUTS_UNSUPPORTED = 23,
  RINGKV_REASON_NO_SUCH_INDEX = 24,
  RINGKV_REASON_INDEX_BUILDING = 25,
  RINGKV_REASON_NEEDS_PEER_ADDRESS = 26,
  RINGKV_REASON_CUT_BUSY = 27,
  RINGKV_REASON_RECORD_TOO_LARGE = 28,
  RINGKV_REASON_OUTCOME_LOST = 29,
  RINGKV_REASON_NODE_LEFT = 30,
  RINGKV_REASON_DROP_UNCONFIRMED = 31
};

// "UNAVAILABLE" and so on, or "?" for a number that is not a code. The string is static.
const char* ringkv_code_name(ringkv_code_t code);

ringkv_code_t ringkv_error_code(const ringkv_error_t* error);
// FAILED means that nothing was written. UNKNOWN means that the write may have happened, or may yet happen.
int ringkv_error_outcome(const ringkv_error_t* error);
const char* ringkv_error_message(const ringkv_error_t* error);
// The id for repeating a write whose outcome is unknown, or "".
const char* ringkv_error_operation_id(const ringkv_error_t* error);
// With RINGKV_CONDITION_FAILED, the revision that the key had. It is 0 for an absent key, and with other
// codes.
uint64_t ringkv_error_revision(const ringkv_error_t* error);
int ringkv_error_reason(const ringkv_error_t* error);
// If one entry has made an atomic write fail, this is its position, counted from 0. Otherwise it is -1.
int64_t ringkv_error_index(const ringkv_error_t* error);
void ringkv_error_free(ringkv_error_t* error);

// For the Python module: rewords the message of an error or of a log line with that module's keywords and
// calls. Returns the size of the result, and writes it to `text` if it fits into `capacity` bytes. It adds no
// zero byte. Returns 0 if `message` is NULL, or if there is no memory.
size_t ringkv_message_for_python(const char* message, char* text, size_t capacity);

// ---- The log of a peer

enum { RINGKV_LOG_DEBUG = 0, RINGKV_LOG_INFO = 1, RINGKV_LOG_WARNING = 2, RINGKV_LOG_ERROR = 3 };

// The peer's threads call this function, possibly at the same time, until the store is closed. The peer
// stands still meanwhile, so the function must be quick and must not use the store. The strings are valid
// only during the call.
typedef void (*ringkv_log_function_t)(void* argument, int severity, const char* module, const char* message);

// A queue is the alternative for a reader that may be slow, such as a runtime with a global lock. The peer
// never waits for it. It holds 10,000 lines; further lines are dropped, and a warning says how many.
ringkv_log_queue_t* ringkv_log_queue_create(void);
// Waits for a line and returns 1. The strings are valid until the next call. Returns 0 once the queue is
// closed and empty, or if an argument is NULL.
int ringkv_log_queue_next(ringkv_log_queue_t* queue, int* severity, const char** module,
                          const char** message);
// Takes no more lines. It may be called while another thread waits in ringkv_log_queue_next.
void ringkv_log_queue_close(ringkv_log_queue_t* queue);
// The queue may be freed before the store that logs to it.
void ringkv_log_queue_free(ringkv_log_queue_t* queue);

// ---- Options
//
// A _create function returns the defaults, or NULL if memory ran out. A setter that fails also makes every
// call with those options fail, with a message that names the setter. Its result can therefore be ignored.
// Durations are in milliseconds, and at most 100 years.

enum { RINGKV_DURABILITY_SYNCED = 0, RINGKV_DURABILITY_BUFFERED = 1 };
enum { RINGKV_PLACER_BALANCED = 0, RINGKV_PLACER_HASHED = 1 };
// A scope says whether r and w count the owners in all sites, or only those in the caller's (docs/sites.md).
enum { RINGKV_SCOPE_GLOBAL = 0, RINGKV_SCOPE_LOCAL = 1 };

// For ringkv_open. Each setter sets the field of that name in ringkv::Options (ringkv/options.h).
ringkv_options_t* ringkv_options_create(void);
void ringkv_options_free(ringkv_options_t* options);
ringkv_code_t ringkv_options_set_bootstrap(ringkv_options_t* options, int bootstrap);
ringkv_code_t ringkv_options_set_bootstrap_expect(ringkv_options_t* options, uint32_t nodes);
ringkv_code_t ringkv_options_set_bootstrap_timeout(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_bootstrap_wait(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_add_join(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_join_timeout(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_plan_only(ringkv_options_t* options, int plan_only);
ringkv_code_t ringkv_options_set_replicas(ringkv_options_t* options, uint32_t replicas);
ringkv_code_t ringkv_options_set_partitions(ringkv_options_t* options, uint32_t partitions);
ringkv_code_t ringkv_options_set_placer(ringkv_options_t* options, int placer);
ringkv_code_t ringkv_options_set_name(ringkv_options_t* options, const char* name);
ringkv_code_t ringkv_options_set_rack(ringkv_options_t* options, const char* rack);
ringkv_code_t ringkv_options_set_site(ringkv_options_t* options, const char* site);
ringkv_code_t ringkv_options_set_host(ringkv_options_t* options, const char* host);
ringkv_code_t ringkv_options_set_weight(ringkv_options_t* options, double weight);
ringkv_code_t ringkv_options_set_keep_labels(ringkv_options_t* options, int keep_labels);
ringkv_code_t ringkv_options_set_peer_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_client_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_advertised_peer_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_advertised_client_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_http_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_add_http_host(ringkv_options_t* options, const char* host);
ringkv_code_t ringkv_options_set_resp_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_resp_cross_key(ringkv_options_t* options, int cross_key);
ringkv_code_t ringkv_options_set_advertised_resp_address(ringkv_options_t* options, const char* address);
ringkv_code_t ringkv_options_set_resp_strict_select(ringkv_options_t* options, int strict);
/* The HTTP port closes a connection that has been idle for this long. The default is 60 s. */
ringkv_code_t ringkv_options_set_http_idle_timeout(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_durability(ringkv_options_t* options, int durability);
ringkv_code_t ringkv_options_set_inline_writes(ringkv_options_t* options, int inline_writes);
// The `directory` of ringkv_open() must then be NULL or "".
ringkv_code_t ringkv_options_set_in_memory(ringkv_options_t* options, int in_memory);
// Several processes may then open the directory at once (docs/embedded-stores.md).
ringkv_code_t ringkv_options_set_shared(ringkv_options_t* options, int shared);
ringkv_code_t ringkv_options_set_memory_bytes(ringkv_options_t* options, uint64_t bytes);
ringkv_code_t ringkv_options_set_disk_reserve_bytes(ringkv_options_t* options, uint64_t bytes);
ringkv_code_t ringkv_options_set_hint_budget_bytes(ringkv_options_t* options, uint64_t bytes);
ringkv_code_t ringkv_options_set_wait_for_disk_space(ringkv_options_t* options, int wait);
ringkv_code_t ringkv_options_set_round_interval(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_scrub_interval(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_queue_delay(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_slow_after(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_drop_grace(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_auto_remove_after(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_log_severity(ringkv_options_t* options, int severity);
// A peer has one log, so the later of these two calls counts. Without either, it logs nothing.
ringkv_code_t ringkv_options_set_log(ringkv_options_t* options, ringkv_log_function_t log, void* argument);
ringkv_code_t ringkv_options_set_log_queue(ringkv_options_t* options, ringkv_log_queue_t* queue);
// TLS and the audit log (docs/security.md).
ringkv_code_t ringkv_options_set_tls(ringkv_options_t* options, int tls);
ringkv_code_t ringkv_options_set_join_token(ringkv_options_t* options, const char* token);
ringkv_code_t ringkv_options_set_cluster_secret_file(ringkv_options_t* options, const char* path);
ringkv_code_t ringkv_options_add_tls_san(ringkv_options_t* options, const char* name);
ringkv_code_t ringkv_options_set_tls_lifetime(ringkv_options_t* options, uint64_t ms);
ringkv_code_t ringkv_options_set_tls_cert(ringkv_options_t* options, const char* path);
ringkv_code_t ringkv_options_set_tls_key(ringkv_options_t* options, const char* path);
ringkv_code_t ringkv_options_set_tls_ca(ringkv_options_t* options, const char* path);
ringkv_code_t ringkv_options_set_tls_domain(ringkv_options_t* options, const char* domain);
ringkv_code_t ringkv_options_set_require_tls(ringkv_options_t* options, int require);
ringkv_code_t ringkv_options_set_insecure_network(ringkv_options_t* options, int insecure_network);
ringkv_code_t ringkv_options_set_audit_file(ringkv_options_t* options, const char* path);
ringkv_code_t ringkv_options_set_audit_data(ringkv_options_t* options, int audit_data);
// The peer calls this function with each line of its audit log, on a thread of its own, until the store is
// closed. The line is valid only during the call.
typedef void (*ringkv_audit_function_t)(void* argument, const char* json);
ringkv_code_t ringkv_options_set_audit(ringkv_options_t* options, ringkv_audit_function_t audit,
                                       void* argument);
// Puts those lines into a queue instead, with the module "audit.entry". It may be the queue of the log.
ringkv_code_t ringkv_options_set_audit_queue(ringkv_options_t* options, ringkv_log_queue_t* queue);
// Makes each ringkv_open with these options give up waiting, now and later, with RINGKV_CANCELLED. Any thread
// may call this function while another one opens.
void ringkv_options_cancel(ringkv_options_t* options);

// For ringkv_connect. See ringkv::ClientOptions (ringkv/client.h). At least one node must be added, unless a
// credentials file or a data directory names one.
ringkv_client_options_t* ringkv_client_options_create(void);
void ringkv_client_options_free(ringkv_client_options_t* options);
ringkv_code_t ringkv_client_options_add_node(ringkv_client_options_t* options, const char* address);
ringkv_code_t ringkv_client_options_set_connect_timeout(ringkv_client_options_t* options, uint64_t ms);
ringkv_code_t ringkv_client_options_set_requests_max(ringkv_client_options_t* options, uint32_t requests);
ringkv_code_t ringkv_client_options_set_connections(ringkv_client_options_t* options, uint32_t connections);
ringkv_code_t ringkv_client_options_set_route(ringkv_client_options_t* options, int route);
ringkv_code_t ringkv_client_options_set_pipeline_depth(ringkv_client_options_t* options, uint32_t requests);
// By default, the client is in the site of the first node that answers.
ringkv_code_t ringkv_client_options_set_site(ringkv_client_options_t* options, const char* site);
// For a cluster with TLS. Give a credentials file, or a CA and a token, or a data directory.
ringkv_code_t ringkv_client_options_set_credentials_file(ringkv_client_options_t* options, const char* path);
ringkv_code_t ringkv_client_options_set_ca_pem(ringkv_client_options_t* options, const char* pem);
ringkv_code_t ringkv_client_options_set_token(ringkv_client_options_t* options, const char* token);
ringkv_code_t ringkv_client_options_set_data_directory(ringkv_client_options_t* options, const char* path);

// For reads, writes, scans and watches. See the options in ringkv/store.h. A call ignores what does not apply
// to it, and takes NULL for the defaults.
ringkv_request_options_t* ringkv_request_options_create(void);
void ringkv_request_options_free(ringkv_request_options_t* options);
ringkv_code_t ringkv_request_options_set_bucket(ringkv_request_options_t* options, const char* bucket);
ringkv_code_t ringkv_request_options_set_timeout(ringkv_request_options_t* options, uint64_t ms);
// For reads, writes, updates, scans and modify. The default is the bucket's scope, which a watch always has.
ringkv_code_t ringkv_request_options_set_scope(ringkv_request_options_t* options, int scope);
// For reads and modify.
ringkv_code_t ringkv_request_options_set_r(ringkv_request_options_t* options, uint32_t answers);
// For gets, which then return only those of these fields of a hash or members of a set that exist. A key of
// another type gives RINGKV_REASON_WRONG_TYPE. There may be 1,000 names with 1 MiB in all, and a `count` of 0
// unsets them. ringkv_exists refuses this option.
ringkv_code_t ringkv_request_options_set_entries(ringkv_request_options_t* options, size_t count,
                                                 const char* const* names, const size_t* name_sizes);
// For writes, updates and modify. An update takes no ttl, because its operations set the expiry.
ringkv_code_t ringkv_request_options_set_w(ringkv_request_options_t* options, uint32_t acknowledgements);
ringkv_code_t ringkv_request_options_set_durability(ringkv_request_options_t* options, int durability);
ringkv_code_t ringkv_request_options_set_primary(ringkv_request_options_t* options, int primary);
ringkv_code_t ringkv_request_options_set_ttl(ringkv_request_options_t* options, uint64_t ms);
// For puts. If neither the put nor its bucket has a ttl, the value expires at this time, in milliseconds
// since 1970, but within 100 years. The default, 0, means never.
ringkv_code_t ringkv_request_options_set_default_expires_at_ms(ringkv_request_options_t* options,
                                                               uint64_t ms);
// For writes. A write replaces the values that its context covers. An empty context replaces nothing. NULL
// unsets the context, and the write then replaces what its coordinator holds.
ringkv_code_t ringkv_request_options_set_context(ringkv_request_options_t* options, const char* context,
                                                 size_t size);
ringkv_code_t ringkv_request_options_set_read_first(ringkv_request_options_t* options, int read_first);
ringkv_code_t ringkv_request_options_set_operation_id(ringkv_request_options_t* options, const char* id);
// For writes and updates in a consistent bucket (docs/consistent.md). The write is made only if the key has
// this revision, and otherwise gets RINGKV_CONDITION_FAILED. 0 means that the key must be absent. Other
// buckets refuse a condition, and so does ringkv_modify, which makes its own.
ringkv_code_t ringkv_request_options_set_if_revision(ringkv_request_options_t* options, uint64_t revision);
// For modify in a consistent bucket. If another write has come after the read, modify pauses and begins
// again, up to this many times in all. By default, only the timeout limits the attempts.
ringkv_code_t ringkv_request_options_set_attempts(ringkv_request_options_t* options, uint32_t attempts);
// For updates, which also take an operation id. By default an operation with a fault fails the whole update.
// With this option that operation is skipped, and its result names the fault.
ringkv_code_t ringkv_request_options_set_keep_going(ringkv_request_options_t* options, int keep_going);
// For scans. By default they return values, and fetch 100 entries first and more in later pages.
ringkv_code_t ringkv_request_options_set_keys_only(ringkv_request_options_t* options, int keys_only);
ringkv_code_t ringkv_request_options_set_page_size(ringkv_request_options_t* options, uint32_t entries);
// For scans of one group of an ordered bucket (docs/ordered.md). The bounds are whole keys, and an empty one
// is no bound. `from` is included and `until` is excluded, in both directions.
ringkv_code_t ringkv_request_options_set_range(ringkv_request_options_t* options, const char* from,
                                               size_t from_size, const char* until, size_t until_size);
ringkv_code_t ringkv_request_options_set_reverse(ringkv_request_options_t* options, int reverse);
// Makes a scan read this index of its bucket (docs/indexes.md). It then takes no prefix and no wait. The
// range bounds the first field that has no value from _add_equal, and _set_reverse works too. Values and
// bounds are text of up to 1,024 bytes, such as "open", "-7", "2.5" or "true".
//
// This call removes the values of _add_equal. A `name` of NULL unsets the index.
ringkv_code_t ringkv_request_options_set_index(ringkv_request_options_t* options, const char* name);
// Gives the value of the index's next field. The index must be set first.
ringkv_code_t ringkv_request_options_add_equal(ringkv_request_options_t* options, const char* value,
                                               size_t size);
// A scan begins behind the entry with this ringkv_entry_cursor. NULL or "" unsets the cursor.
ringkv_code_t ringkv_request_options_set_after(ringkv_request_options_t* options, const char* cursor);
// For watches, and for scans of one group (docs/watch.md). The wait is at most 10 minutes, and the timeout
// counts on top of it. By default a watch waits for 30 seconds, and a scan does not wait.
ringkv_code_t ringkv_request_options_set_wait(ringkv_request_options_t* options, uint64_t ms);
// Ends each watch, count and waiting scan with these options, now and later, with RINGKV_CANCELLED. The node
// drops the wait too. Any thread may call this function while another one waits. It affects no other call.
void ringkv_request_options_cancel(ringkv_request_options_t* options);

// For the calls on buckets, which take NULL for the defaults. See ringkv::BucketInfo
// (ringkv/admin_reports.h).
ringkv_bucket_options_t* ringkv_bucket_options_create(void);
void ringkv_bucket_options_free(ringkv_bucket_options_t* options);
// A separator of one byte makes the bucket ordered.
ringkv_code_t ringkv_bucket_options_set_separator(ringkv_bucket_options_t* options, const char* separator,
                                                  size_t size);
// The rule is "siblings", "lww" or "consistent". A consistent bucket takes no r or w.
ringkv_code_t ringkv_bucket_options_set_conflict(ringkv_bucket_options_t* options, const char* rule);
ringkv_code_t ringkv_bucket_options_set_r(ringkv_bucket_options_t* options, uint32_t answers);
ringkv_code_t ringkv_bucket_options_set_w(ringkv_bucket_options_t* options, uint32_t acknowledgements);
ringkv_code_t ringkv_bucket_options_set_ttl(ringkv_bucket_options_t* options, uint64_t ms);
// The default is RINGKV_SCOPE_GLOBAL. A consistent bucket can't be local.
ringkv_code_t ringkv_bucket_options_set_scope(ringkv_bucket_options_t* options, int scope);
// A soft limit for one copy of the bucket's keys and values. 0 means none.
ringkv_code_t ringkv_bucket_options_set_max_bytes(ringkv_bucket_options_t* options, uint64_t bytes);
// Adds an index with one to three fields, such as "status" and "created:number" (docs/indexes.md). With a
// `field_count` of 0, ringkv_change_bucket drops the index. The members build a new index in the background.
ringkv_code_t ringkv_bucket_options_add_index(ringkv_bucket_options_t* options, const char* name,
                                              size_t field_count, const char* const* fields);
// The call also succeeds if the bucket exists with this separator and this conflict rule. It then adds the
// indexes that the bucket lacks, and leaves its other settings as they are.
ringkv_code_t ringkv_bucket_options_set_exist_ok(ringkv_bucket_options_t* options, int exist_ok);
// Like exist_ok, but an existing bucket gets the settings that were set in these options.
ringkv_code_t ringkv_bucket_options_set_change_existing(ringkv_bucket_options_t* options, int change);
// Creates the bucket even if a member may not know that its name was dropped. That member may then
// acknowledge writes that are lost (docs/deleting.md).
ringkv_code_t ringkv_bucket_options_set_force(ringkv_bucket_options_t* options, int force);
ringkv_code_t ringkv_bucket_options_set_timeout(ringkv_bucket_options_t* options, uint64_t ms);

// For the waits, which take NULL for the defaults. See ringkv::WaitOptions (ringkv/wait.h).
ringkv_wait_options_t* ringkv_wait_options_create(void);
void ringkv_wait_options_free(ringkv_wait_options_t* options);
ringkv_code_t ringkv_wait_options_set_timeout(ringkv_wait_options_t* options, uint64_t ms);
ringkv_code_t ringkv_wait_options_set_members(ringkv_wait_options_t* options, uint32_t members);
ringkv_code_t ringkv_wait_options_set_member(ringkv_wait_options_t* options, const char* name);
// Ends all waits with these options, now and later, with RINGKV_CANCELLED. A wait first finishes the check
// that it has begun. Any thread may call this function while another one waits.
void ringkv_wait_options_cancel(ringkv_wait_options_t* options);

// ---- Opening and closing

// Starts a peer in this process, and waits until it serves. `options` may be NULL for an existing directory.
ringkv_code_t ringkv_open(const char* directory, const ringkv_options_t* options, ringkv_store_t** store,
                          ringkv_error_t** error);
ringkv_code_t ringkv_connect(const ringkv_client_options_t* options, ringkv_store_t** store,
                             ringkv_error_t** error);

// Stops a peer and flushes its data, or disconnects a client. It may be called repeatedly, and while other
// threads are in calls: requests that were accepted still finish, and waits end. Later calls fail with
// RINGKV_CLOSED. An error means that something was not flushed.
ringkv_code_t ringkv_close(ringkv_store_t* store, ringkv_error_t** error);
// Closes the store if it is still open, and releases the handle.
void ringkv_store_free(ringkv_store_t* store);

// A peer's name, and its addresses with the real ports. They are "" for a client, and for an address on which
// the peer does not listen.
const char* ringkv_store_name(const ringkv_store_t* store);
const char* ringkv_store_peer_address(const ringkv_store_t* store);
const char* ringkv_store_client_address(const ringkv_store_t* store);
const char* ringkv_store_http_address(const ringkv_store_t* store);
const char* ringkv_store_resp_address(const ringkv_store_t* store);

// ---- Reading

// A key that does not exist gives RINGKV_OK and an entry without values.
ringkv_code_t ringkv_get(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                         size_t key_size, ringkv_entry_t** entry, ringkv_error_t** error);
ringkv_code_t ringkv_exists(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, int* exists, ringkv_error_t** error);

// An entry is a key with its values. More than one value means that there are siblings. `size` may be NULL.
const char* ringkv_entry_key(const ringkv_entry_t* entry, size_t* size);
size_t ringkv_entry_value_count(const ringkv_entry_t* entry);
const char* ringkv_entry_value(const ringkv_entry_t* entry, size_t index, size_t* size);
// The entry of a get or a watch has a context. So does the entry of a scan that reads one group or an index
// with its values. For others the result is empty.
const char* ringkv_entry_context(const ringkv_entry_t* entry, size_t* size);
// In a consistent bucket, each write gives its key a higher revision. The result is 0 for an absent key, in
// other buckets, and for an entry that has no context and doesn't come from an index.
uint64_t ringkv_entry_revision(const ringkv_entry_t* entry);
// The entry of a watch has the cursor for the next ringkv_watch of this key. The entry of a scan has the
// cursor for ringkv_request_options_set_after. Others have "".
const char* ringkv_entry_cursor(const ringkv_entry_t* entry);
// When the first of the values expires, in milliseconds since 1970, or 0 if none does.
uint64_t ringkv_entry_expires_at_ms(const ringkv_entry_t* entry);
// When the last of the values expires, or 0 if one of them never does. Only the entry of a get or of the
// watch of a key has it.
uint64_t ringkv_entry_last_expires_at_ms(const ringkv_entry_t* entry);
// Nonzero if too few owners answered to be sure that no later read returns an older value.
int ringkv_entry_unconfirmed(const ringkv_entry_t* entry);
// A counter is a string. A hash or set has one value, which shows it as JSON, and it has items: the exact
// fields or members, in order of their names. The value of a member is empty.
enum { RINGKV_TYPE_STRING = 0, RINGKV_TYPE_HASH = 1, RINGKV_TYPE_SET = 2 };
int ringkv_entry_type(const ringkv_entry_t* entry);
size_t ringkv_entry_item_count(const ringkv_entry_t* entry);
const char* ringkv_entry_item_name(const ringkv_entry_t* entry, size_t index, size_t* size);
const char* ringkv_entry_item_value(const ringkv_entry_t* entry, size_t index, size_t* size);
void ringkv_entry_free(ringkv_entry_t* entry);

// ---- Watching. See docs/watch.md.

// Waits until the key differs from the cursor `after`, or until the options' wait has passed. If `after` is
// NULL or "", the call returns the key's state at once. If the wait has passed without a change, the result
// is RINGKV_OK and *entry is NULL. Otherwise the entry has the present state and the next cursor.
ringkv_code_t ringkv_watch(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                           size_t key_size, const char* after, ringkv_entry_t** entry,
                           ringkv_error_t** error);

// Reports the keys under a prefix that differ from the cursor `after`, or all of them if that is NULL or "".
// If the wait passes without a change, the answer has only a cursor. See ringkv/group_watch.h.
ringkv_code_t ringkv_watch_group(ringkv_store_t* store, const ringkv_request_options_t* options,
                                 const char* prefix, size_t prefix_size, const char* after,
                                 ringkv_group_changes_t** changes, ringkv_error_t** error);
size_t ringkv_group_changes_count(const ringkv_group_changes_t* changes);
// A deleted or expired key has no values.
const ringkv_entry_t* ringkv_group_changes_entry(const ringkv_group_changes_t* changes, size_t index);
uint32_t ringkv_group_changes_slice(const ringkv_group_changes_t* changes, size_t index);
// If bit N is set, the answer has all keys of slice N, and its other keys are gone.
uint64_t ringkv_group_changes_replaced(const ringkv_group_changes_t* changes);
const char* ringkv_group_changes_cursor(const ringkv_group_changes_t* changes);
// Nonzero if not all changes have fitted, so that the next call answers at once.
int ringkv_group_changes_more(const ringkv_group_changes_t* changes);
void ringkv_group_changes_free(ringkv_group_changes_t* changes);

// ---- Mirrors. See ringkv/mirror.h. Any number of threads may use one mirror, and it may outlive its store.

// Returns once the mirror is complete. The options give the bucket and the timeout, and can cancel the call.
ringkv_code_t ringkv_mirror_open(ringkv_store_t* store, const ringkv_request_options_t* options,
                                 const char* prefix, size_t prefix_size, ringkv_mirror_t** mirror,
                                 ringkv_error_t** error);
// An absent key gives an entry without values.
ringkv_code_t ringkv_mirror_get(const ringkv_mirror_t* mirror, const char* key, size_t key_size,
                                ringkv_entry_t** entry, ringkv_error_t** error);
// Each result is an entry, and they come in the order of their keys.
ringkv_code_t ringkv_mirror_entries(const ringkv_mirror_t* mirror, ringkv_results_t** results,
                                    ringkv_error_t** error);
// Each result is an entry that has only its key. The options give the wait, and can cancel the call.
ringkv_code_t ringkv_mirror_changes(ringkv_mirror_t* mirror, const ringkv_request_options_t* options,
                                    ringkv_results_t** results, ringkv_error_t** error);
size_t ringkv_mirror_size(const ringkv_mirror_t* mirror);
uint64_t ringkv_mirror_age_ms(const ringkv_mirror_t* mirror);
// Returns the result of the last request, or RINGKV_CLOSED once the mirror or its store is closed.
ringkv_code_t ringkv_mirror_error(const ringkv_mirror_t* mirror, ringkv_error_t** error);
// Ends the updates, and ringkv_mirror_changes with RINGKV_CLOSED. The keys can still be read.
void ringkv_mirror_close(ringkv_mirror_t* mirror);
// Closes the mirror first.
void ringkv_mirror_free(ringkv_mirror_t* mirror);

// ---- Locks. See docs/locks.md and ringkv/lock.h. Any number of threads may use one lock.

#define RINGKV_WAIT_FOR_EVER UINT64_MAX

// Makes the handle for one acquisition, and sends nothing. The options give the bucket and the timeout. A
// lease of 0 and an `owner` of NULL stand for the defaults. Closing the store releases its locks.
ringkv_code_t ringkv_lock(ringkv_store_t* store, const ringkv_request_options_t* options, const char* name,
                          size_t name_size, uint64_t lease_ms, const char* owner, ringkv_lock_t** lock,
                          ringkv_error_t** error);
// It can be called once. The result is RINGKV_CONDITION_FAILED if another holder has the lock after the wait,
// and RINGKV_CANCELLED if the lock is released meanwhile. After RINGKV_UNKNOWN_OUTCOME the lock is not held,
// but it may be blocked for one lease.
ringkv_code_t ringkv_lock_acquire(ringkv_lock_t* lock, uint64_t wait_ms, ringkv_error_t** error);
// The fencing token, or 0 before the acquisition.
uint64_t ringkv_lock_token(const ringkv_lock_t* lock);
// The time for which the lock stays held without another renewal. It is 0 if the lock is not held.
uint64_t ringkv_lock_remaining_ms(const ringkv_lock_t* lock);
// RINGKV_OK while the lock is held. Otherwise it is RINGKV_CONDITION_FAILED, and the error says why.
ringkv_code_t ringkv_lock_check(const ringkv_lock_t* lock, ringkv_error_t** error);
// Returns 1 as soon as the lock is not held, and 0 if it still is after the wait.
int ringkv_lock_wait_lost(const ringkv_lock_t* lock, uint64_t wait_ms);
// After an error the lock is not held either, but others may have to wait until its lease expires.
ringkv_code_t ringkv_lock_release(ringkv_lock_t* lock, ringkv_error_t** error);
// Releases the lock first.
void ringkv_lock_free(ringkv_lock_t* lock);

// ---- Writing. `receipt` may be NULL.

ringkv_code_t ringkv_put(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                         size_t key_size, const char* value, size_t value_size, ringkv_receipt_t** receipt,
                         ringkv_error_t** error);
ringkv_code_t ringkv_delete(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, ringkv_receipt_t** receipt, ringkv_error_t** error);

// The context for the next write. It is empty if siblings remain, or if the write was a repeat.
const char* ringkv_receipt_context(const ringkv_receipt_t* receipt, size_t* size);
const char* ringkv_receipt_operation_id(const ringkv_receipt_t* receipt);
// In a consistent bucket, the key's revision after the write. It is 0 after a delete, and in other buckets.
uint64_t ringkv_receipt_revision(const ringkv_receipt_t* receipt);
// The names of the nodes that acknowledged the write.
size_t ringkv_receipt_ack_count(const ringkv_receipt_t* receipt);
const char* ringkv_receipt_ack_node(const ringkv_receipt_t* receipt, size_t index);
void ringkv_receipt_free(ringkv_receipt_t* receipt);

// Reads the key, calls `function`, and writes what it decides in place of exactly the values that it saw. The
// function runs at most once for each attempt, on the caller's thread, and may use the store. It decides with
// ringkv_modification_put, _delete or _keep. If it calls none of them, nothing is written and the result is
// RINGKV_CANCELLED. The modification is valid only during the call. A hash or set is refused. If neither
// the options nor the bucket have a ttl, the new value keeps the latest expiry of the values that it
// replaces.
typedef void (*ringkv_modify_function_t)(ringkv_modification_t* modification);
ringkv_code_t ringkv_modify(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, ringkv_modify_function_t function, void* argument,
                            ringkv_receipt_t** receipt, ringkv_error_t** error);
// The `argument` of ringkv_modify.
void* ringkv_modification_argument(const ringkv_modification_t* modification);
// The key and the values that were read.
const ringkv_entry_t* ringkv_modification_current(const ringkv_modification_t* modification);
ringkv_code_t ringkv_modification_put(ringkv_modification_t* modification, const char* value, size_t size);
ringkv_code_t ringkv_modification_delete(ringkv_modification_t* modification);
ringkv_code_t ringkv_modification_keep(ringkv_modification_t* modification);

// ---- Updates: counters, hashes and sets. See ringkv/update.h and docs/data-types.md.

// Each comment says which setters apply, and what the number of the result is.
enum {
  RINGKV_OP_READ = 0,            // 1 if the key exists
  RINGKV_OP_SET = 1,             // value, expiry, flags; 1 if it was set
  RINGKV_OP_DELETE = 2,          // flags; 1 if the key existed
  RINGKV_OP_INCREMENT = 3,       // amount; the new value
  RINGKV_OP_APPEND = 4,          // value; the new length
  RINGKV_OP_EXPIRE = 5,          // expiry, flags; 1 if the expiry was changed
  RINGKV_OP_HASH_SET = 6,        // items, flags; how many fields are new
  RINGKV_OP_HASH_DELETE = 7,     // items; how many fields were removed
  RINGKV_OP_HASH_INCREMENT = 8,  // one item, amount; the field's new value
  RINGKV_OP_SET_ADD = 9,         // items; how many members are new
  RINGKV_OP_SET_REMOVE = 10,     // items; how many members were removed
  // These bounds need a consistent bucket. A false one fails the update with RINGKV_CONDITION_FAILED.
  RINGKV_OP_AT_LEAST = 12,  // amount, and one item for a field of a hash; the present value
  RINGKV_OP_AT_MOST = 13    // as RINGKV_OP_AT_LEAST
};
enum {
  RINGKV_EXPIRY_DEFAULT = 0,  // after the bucket's ttl, if it has one
  RINGKV_EXPIRY_KEEP = 1,
  RINGKV_EXPIRY_NEVER = 2,
  RINGKV_EXPIRY_AFTER = 3,  // `ms` from now
  RINGKV_EXPIRY_AT = 4      // `ms` since 1970
};
// These can be combined with |. They are the fields of ringkv::Operation with the same names.
enum {
  RINGKV_FLAG_IF_ABSENT = 1,
  RINGKV_FLAG_IF_PRESENT = 2,
  RINGKV_FLAG_IF_LATER = 4,
  RINGKV_FLAG_IF_EARLIER = 8,
  RINGKV_FLAG_GET = 16
};
// Why an operation changed nothing.
enum {
  RINGKV_FAULT_NONE = 0,
  RINGKV_FAULT_WRONG_TYPE = 1,
  RINGKV_FAULT_NOT_AN_INTEGER = 2,
  RINGKV_FAULT_OVERFLOW = 3,
  RINGKV_FAULT_TOO_LARGE = 4,
  RINGKV_FAULT_INVALID_EXPIRY = 5,
  RINGKV_FAULT_LAST_WRITER_WINS = 6
};
// One sentence for people, or "" for a number that is not a fault. The string is static.
const char* ringkv_fault_message(int fault);

// The operations of one update. ringkv_operations_add appends one, and the functions after it change the last
// one. If any of these calls fails, ringkv_update fails and writes nothing.
ringkv_operations_t* ringkv_operations_create(void);
void ringkv_operations_free(ringkv_operations_t* operations);
ringkv_code_t ringkv_operations_add(ringkv_operations_t* operations, int kind);
ringkv_code_t ringkv_operations_set_value(ringkv_operations_t* operations, const char* value, size_t size);
// Adds a field or a member. Only RINGKV_OP_HASH_SET takes a value that is not empty.
ringkv_code_t ringkv_operations_add_item(ringkv_operations_t* operations, const char* name, size_t name_size,
                                         const char* value, size_t value_size);
ringkv_code_t ringkv_operations_set_amount(ringkv_operations_t* operations, int64_t amount);
ringkv_code_t ringkv_operations_set_expiry(ringkv_operations_t* operations, int kind, int64_t ms);
ringkv_code_t ringkv_operations_set_flags(ringkv_operations_t* operations, int flags);

// Applies the operations to one key, in order and in one step. `result` may be NULL.
ringkv_code_t ringkv_update(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, const ringkv_operations_t* operations,
                            ringkv_update_result_t** result, ringkv_error_t** error);
// Adds to a counter, and sets *value to its new value. `value` may be NULL.
ringkv_code_t ringkv_increment(ringkv_store_t* store, const ringkv_request_options_t* options,
                               const char* key, size_t key_size, int64_t amount, int64_t* value,
                               ringkv_error_t** error);

// There is one result for each operation.
size_t ringkv_update_result_count(const ringkv_update_result_t* result);
int64_t ringkv_update_result_number(const ringkv_update_result_t* result, size_t index);
int ringkv_update_result_fault(const ringkv_update_result_t* result, size_t index);
// What the key held, for RINGKV_OP_READ and RINGKV_FLAG_GET. It is NULL for other operations, and if the key
// did not exist. Here a hash or set has only its items, and no value.
const ringkv_entry_t* ringkv_update_result_entry(const ringkv_update_result_t* result, size_t index);
// Zero if the operations changed nothing.
int ringkv_update_result_written(const ringkv_update_result_t* result);
const ringkv_receipt_t* ringkv_update_result_receipt(const ringkv_update_result_t* result);
void ringkv_update_result_free(ringkv_update_result_t* result);

// ---- Many keys at once
//
// These calls keep many requests in flight, and are not atomic. RINGKV_OK means that there is a result for
// each key, in the order given. Each of those results can still be an error.

ringkv_code_t ringkv_get_many(ringkv_store_t* store, const ringkv_request_options_t* options, size_t count,
                              const char* const* keys, const size_t* key_sizes, ringkv_results_t** results,
                              ringkv_error_t** error);
ringkv_code_t ringkv_put_many(ringkv_store_t* store, const ringkv_request_options_t* options,
                              const ringkv_batch_t* batch, ringkv_results_t** results,
                              ringkv_error_t** error);

// Deletes the keys with many requests in flight, and repeats a delete that the cluster can't take for twice
// the timeout. An absent key is no error. After an error, some keys may be gone. Of the options, only the
// bucket, w, durability, primary, scope and timeout count. A context or a revision is refused.
ringkv_code_t ringkv_delete_many(ringkv_store_t* store, const ringkv_request_options_t* options, size_t count,
                                 const char* const* keys, const size_t* key_sizes, ringkv_error_t** error);

// The writes of a ringkv_put_many. `context` may be NULL. If one put cannot be added, ringkv_put_many fails
// and writes nothing.
ringkv_batch_t* ringkv_batch_create(void);
ringkv_code_t ringkv_batch_put(ringkv_batch_t* batch, const char* key, size_t key_size, const char* value,
                               size_t value_size, const char* context, size_t context_size);
void ringkv_batch_free(ringkv_batch_t* batch);

// For each index, one of the four accessors returns a handle and the others return NULL.
size_t ringkv_results_count(const ringkv_results_t* results);
const ringkv_error_t* ringkv_results_error(const ringkv_results_t* results, size_t index);
const ringkv_entry_t* ringkv_results_entry(const ringkv_results_t* results, size_t index);
const ringkv_receipt_t* ringkv_results_receipt(const ringkv_results_t* results, size_t index);
const ringkv_update_result_t* ringkv_results_update(const ringkv_results_t* results, size_t index);
void ringkv_results_free(ringkv_results_t* results);

// ---- Atomic writes. See ringkv/atomic.h and docs/atomic.md.

// Each comment names the accessor for the entry's result.
enum {
  RINGKV_ATOMIC_PUT = 0,     // ringkv_results_receipt
  RINGKV_ATOMIC_DELETE = 1,  // ringkv_results_receipt
  RINGKV_ATOMIC_UPDATE = 2,  // ringkv_results_update
  RINGKV_ATOMIC_GET = 3,     // ringkv_results_entry
  RINGKV_ATOMIC_CHECK = 4    // ringkv_results_receipt
};

// ringkv_atomic_add appends an entry, and the functions after it change the last one. If any of these calls
// fails, ringkv_atomic_write fails and writes nothing.
ringkv_atomic_t* ringkv_atomic_create(void);
void ringkv_atomic_free(ringkv_atomic_t* atomic);
ringkv_code_t ringkv_atomic_add(ringkv_atomic_t* atomic, int kind, const char* key, size_t key_size);
ringkv_code_t ringkv_atomic_set_bucket(ringkv_atomic_t* atomic, const char* bucket);
// Any entry may have this condition, and a check must have it.
ringkv_code_t ringkv_atomic_set_if_revision(ringkv_atomic_t* atomic, uint64_t revision);
// Only a put takes these two.
ringkv_code_t ringkv_atomic_set_value(ringkv_atomic_t* atomic, const char* value, size_t size);
ringkv_code_t ringkv_atomic_set_ttl(ringkv_atomic_t* atomic, uint64_t ms);
// Only an update takes these two.
ringkv_code_t ringkv_atomic_set_operations(ringkv_atomic_t* atomic, const ringkv_operations_t* operations);
ringkv_code_t ringkv_atomic_set_keep_going(ringkv_atomic_t* atomic, int keep_going);

// Applies up to 100 entries together, or changes nothing. The options give the timeout, the operation id, and
// the bucket of the entries that name none. They must have no condition. `results` may be NULL. There are no
// results if a repetition shows that the write was made, but the node no longer has them.
ringkv_code_t ringkv_atomic_write(ringkv_store_t* store, const ringkv_request_options_t* options,
                                  const ringkv_atomic_t* atomic, ringkv_results_t** results,
                                  ringkv_error_t** error);

// Calls `function` on the caller's thread, and makes its changes in one atomic write. The options give the
// bucket and the timeout. The transaction is valid only during the call.
//
// The function decides with ringkv_transaction_commit or _fail, which take effect when it returns. After
// either, it runs again if a key that it has read has changed. Otherwise _fail gives RINGKV_CANCELLED.
// Without a decision, the result is RINGKV_CANCELLED at once.
typedef void (*ringkv_transact_function_t)(ringkv_transaction_t* transaction);
ringkv_code_t ringkv_transact(ringkv_store_t* store, const ringkv_request_options_t* options,
                              ringkv_transact_function_t function, void* argument, ringkv_error_t** error);
// Returns the `argument` of ringkv_transact.
void* ringkv_transaction_argument(const ringkv_transaction_t* transaction);
// `bucket` may be NULL. A get sees the transaction's puts and deletes, and is refused after an update of its
// key.
ringkv_code_t ringkv_transaction_get(ringkv_transaction_t* transaction, const char* bucket, const char* key,
                                     size_t key_size, ringkv_entry_t** entry, ringkv_error_t** error);
// Adds puts, deletes and updates. If this call fails, ringkv_transact fails and writes nothing.
ringkv_code_t ringkv_transaction_add(ringkv_transaction_t* transaction, const ringkv_atomic_t* changes);
ringkv_code_t ringkv_transaction_commit(ringkv_transaction_t* transaction);
ringkv_code_t ringkv_transaction_fail(ringkv_transaction_t* transaction);

// ---- Scanning

// Begins a scan of the keys that have this prefix. It is not a snapshot. If the bucket is ordered and the
// prefix contains its separator, the keys come in byte order. Otherwise they come in hash order. The scan of
// an index takes an empty prefix, and its keys come in the order of their fields.
ringkv_code_t ringkv_scan(ringkv_store_t* store, const ringkv_request_options_t* options, const char* prefix,
                          size_t prefix_size, ringkv_scan_t** scan, ringkv_error_t** error);
// Sets *entry to the next entry, or to NULL at the end. The entry is borrowed until the next call. After an
// error, the next call tries again at the same place. Once the store is closed or freed, the result is
// RINGKV_CLOSED.
//
// A scan with a wait follows its range. At the end, this call waits for a key above the last one. NULL then
// means that none came in time, and the next call waits again. A reverse scan waits only for its first key.
ringkv_code_t ringkv_scan_next(ringkv_scan_t* scan, const ringkv_entry_t** entry, ringkv_error_t** error);
// How many more entries ringkv_scan_next returns before it sends a request.
size_t ringkv_scan_buffered_count(const ringkv_scan_t* scan);
void ringkv_scan_free(ringkv_scan_t* scan);

// Counts the keys that have this prefix, or all keys if it is empty. The timeout applies to each page. It
// refuses options with a range, an index or a cursor.
ringkv_code_t ringkv_count(ringkv_store_t* store, const ringkv_request_options_t* options, const char* prefix,
                           size_t prefix_size, uint64_t* count, ringkv_error_t** error);

// ---- Calls that don't block
//
// A ringkv_start function sends a request, and returns at once. If it returns RINGKV_OK, its tag comes out of
// the queue exactly once. The caller chooses the tag, and may use it again after that. One queue can serve
// several stores. Closing a store ends its calls with RINGKV_CLOSED, or a write with RINGKV_UNKNOWN_OUTCOME.

// Returns NULL if memory or file descriptors ran out. After fork(), a queue works only in the parent.
ringkv_queue_t* ringkv_queue_create(void);
// The descriptor is readable while the queue has a finished call. Don't read or close it. NULL gives -1.
int ringkv_queue_fd(const ringkv_queue_t* queue);
// Takes a finished call and returns 1. Returns 0 at once if there is none, or if an argument is NULL. The
// caller owns *result and *error, which are the outputs of the blocking call with the same name. For example,
// the result of ringkv_start_get is a ringkv_entry_t.
int ringkv_queue_next(ringkv_queue_t* queue, uint64_t* tag, void** result, ringkv_error_t** error);
// Makes a watch, a waiting scan or a mirror's call finish with RINGKV_CANCELLED, unless its answer comes
// first. Other calls go on. ringkv_request_options_cancel does not affect the calls of a queue.
void ringkv_queue_cancel(ringkv_queue_t* queue, uint64_t tag);
// Cancels the waits, and drops all results. A write that is under way may still be applied.
void ringkv_queue_free(ringkv_queue_t* queue);

ringkv_code_t ringkv_start_get(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                               const ringkv_request_options_t* options, const char* key, size_t key_size,
                               ringkv_error_t** error);
ringkv_code_t ringkv_start_put(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                               const ringkv_request_options_t* options, const char* key, size_t key_size,
                               const char* value, size_t value_size, ringkv_error_t** error);
ringkv_code_t ringkv_start_delete(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                  const ringkv_request_options_t* options, const char* key, size_t key_size,
                                  ringkv_error_t** error);
ringkv_code_t ringkv_start_update(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                  const ringkv_request_options_t* options, const char* key, size_t key_size,
                                  const ringkv_operations_t* operations, ringkv_error_t** error);
ringkv_code_t ringkv_start_atomic_write(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                        const ringkv_request_options_t* options,
                                        const ringkv_atomic_t* atomic, ringkv_error_t** error);
ringkv_code_t ringkv_start_watch(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                 const ringkv_request_options_t* options, const char* key, size_t key_size,
                                 const char* after, ringkv_error_t** error);
ringkv_code_t ringkv_start_mirror_open(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                       const ringkv_request_options_t* options, const char* prefix,
                                       size_t prefix_size, ringkv_error_t** error);
ringkv_code_t ringkv_start_mirror_changes(ringkv_queue_t* queue, uint64_t tag, ringkv_mirror_t* mirror,
                                          const ringkv_request_options_t* options, ringkv_error_t** error);
// Fetches the next page of a ringkv_scan. The result is a ringkv_results_t with any number of entries, or
// NULL where ringkv_scan_next would give NULL. The scan is in use until its tag comes out or the queue is
// freed.
ringkv_code_t ringkv_start_scan(ringkv_queue_t* queue, uint64_t tag, ringkv_scan_t* scan,
                                ringkv_error_t** error);

// ---- Buckets

// Once this call has succeeded, every member serves the bucket. A change needs the role admin. A dropped name
// is refused with RINGKV_REASON_DROP_UNCONFIRMED while a member may not know of the drop.
ringkv_code_t ringkv_create_bucket(ringkv_store_t* store, const char* name,
                                   const ringkv_bucket_options_t* options, ringkv_error_t** error);
// Changes those of r, w, ttl, scope and max_bytes that were set, and adds or drops the given indexes. A
// number of 0 restores the default. Options with a separator or a conflict rule are refused.
ringkv_code_t ringkv_change_bucket(ringkv_store_t* store, const char* name,
                                   const ringkv_bucket_options_t* options, ringkv_error_t** error);
// Removes a bucket with all its keys, as ringkv::Admin::drop_bucket does. The options give the timeout.
ringkv_code_t ringkv_drop_bucket(ringkv_store_t* store, const char* name,
                                 const ringkv_bucket_options_t* options, ringkv_error_t** error);

// ---- Sites. See docs/sites.md, and ringkv::SiteInfo in ringkv/admin_reports.h.

// Lists the sites in order of name, as one node sees them. A client needs the role monitor.
ringkv_code_t ringkv_list_sites(ringkv_store_t* store, ringkv_sites_t** sites, ringkv_error_t** error);
// A client needs the role admin. A peer that is opened with a site needs the new name from then on.
ringkv_code_t ringkv_rename_site(ringkv_store_t* store, const char* name, const char* new_name,
                                 ringkv_error_t** error);

size_t ringkv_sites_count(const ringkv_sites_t* sites);
const char* ringkv_sites_name(const ringkv_sites_t* sites, size_t index);
// "serving", "degraded", "joining", "leaving", "unreachable" or "lost".
const char* ringkv_sites_state(const ringkv_sites_t* sites, size_t index);
// Nonzero for the site of the node that answered.
int ringkv_sites_is_own(const ringkv_sites_t* sites, size_t index);
uint32_t ringkv_sites_replicas(const ringkv_sites_t* sites, size_t index);
uint32_t ringkv_sites_nodes(const ringkv_sites_t* sites, size_t index);
uint32_t ringkv_sites_nodes_up(const ringkv_sites_t* sites, size_t index);
uint32_t ringkv_sites_voters(const ringkv_sites_t* sites, size_t index);
// These two return 1 and set *seconds if the figure is known. Otherwise they return 0 and set it to 0.
// `seconds` may be NULL.
int ringkv_sites_round_trip(const ringkv_sites_t* sites, size_t index, double* seconds);
int ringkv_sites_lag(const ringkv_sites_t* sites, size_t index, double* seconds);
void ringkv_sites_free(ringkv_sites_t* sites);

// ---- TLS and tokens. See ringkv/admin.h and docs/security.md.

// Makes a peer read its certificate, key and CA files again, and reopen its audit log. After an error, the
// old files stay in use.
ringkv_code_t ringkv_reload_tls(ringkv_store_t* store, ringkv_error_t** error);

// A client needs the role admin for the next three calls.
// `roles` are such as "read", "write:BUCKET" and "monitor". With a `ttl_ms` of 0, the token never expires.
ringkv_code_t ringkv_create_token(ringkv_store_t* store, const char* name, size_t role_count,
                                  const char* const* roles, uint64_t ttl_ms, ringkv_token_t** token,
                                  ringkv_error_t** error);
// Sets *unconfirmed to the number of members that may still accept the token. `unconfirmed` may be NULL.
ringkv_code_t ringkv_revoke_token(ringkv_store_t* store, const char* name, size_t* unconfirmed,
                                  ringkv_error_t** error);
// The token admits any number of nodes until it expires.
ringkv_code_t ringkv_create_join_token(ringkv_store_t* store, uint64_t ttl_ms, ringkv_token_t** token,
                                       ringkv_error_t** error);

// The secret. The cluster keeps only its hash.
const char* ringkv_token_text(const ringkv_token_t* token);
// The certificates that a client must trust, and the content of a credentials file. Both are "" for a join
// token.
const char* ringkv_token_ca_pem(const ringkv_token_t* token);
const char* ringkv_token_credentials(const ringkv_token_t* token);
void ringkv_token_free(ringkv_token_t* token);

// ---- Waiting, as `kvctl wait` does. A timeout gives RINGKV_UNAVAILABLE, and names what is missing.

ringkv_code_t ringkv_wait_until_joined(ringkv_store_t* store, const ringkv_wait_options_t* options,
                                       ringkv_error_t** error);
ringkv_code_t ringkv_wait_until_converged(ringkv_store_t* store, const ringkv_wait_options_t* options,
                                          ringkv_error_t** error);
ringkv_code_t ringkv_wait_until_hints_drained(ringkv_store_t* store, const ringkv_wait_options_t* options,
                                              ringkv_error_t** error);

// Takes a peer out of its cluster for good, as Db::leave in ringkv/db.h does. It uses only the timeout of the
// options, which is ten minutes if they are NULL. A cancellation or a timeout doesn't undo a leave that has
// begun.
ringkv_code_t ringkv_leave(ringkv_store_t* store, const ringkv_wait_options_t* options,
                           ringkv_error_t** error);

// ---- Backups (docs/backup.md). The options are those of ringkv/backup.h and ringkv/restore.h.

enum { RINGKV_MOMENT_PREFER = 0, RINGKV_MOMENT_REQUIRE = 1, RINGKV_MOMENT_OFF = 2 };

ringkv_backup_options_t* ringkv_backup_options_create(void);
// The default is all buckets. "" is the default bucket.
ringkv_code_t ringkv_backup_options_set_bucket(ringkv_backup_options_t* options, const char* bucket);
// Each call leaves one more bucket out.
ringkv_code_t ringkv_backup_options_exclude_bucket(ringkv_backup_options_t* options, const char* bucket);
ringkv_code_t ringkv_backup_options_set_full(ringkv_backup_options_t* options, int full);
ringkv_code_t ringkv_backup_options_set_strict(ringkv_backup_options_t* options, int strict);
ringkv_code_t ringkv_backup_options_set_moment(ringkv_backup_options_t* options, int moment);
ringkv_code_t ringkv_backup_options_set_keep(ringkv_backup_options_t* options, uint32_t backups);
ringkv_code_t ringkv_backup_options_set_bytes_per_second(ringkv_backup_options_t* options, uint64_t bytes);
// Any thread may call it. The call with these options then ends with RINGKV_CANCELLED.
void ringkv_backup_options_cancel(ringkv_backup_options_t* options);
void ringkv_backup_options_free(ringkv_backup_options_t* options);

enum {
  RINGKV_RESTORE_EMPTY = 0,
  RINGKV_RESTORE_MISSING = 1,
  RINGKV_RESTORE_OVERWRITE = 2,
  RINGKV_RESTORE_EXACT = 3
};

ringkv_restore_options_t* ringkv_restore_options_create(void);
ringkv_code_t ringkv_restore_options_set_id(ringkv_restore_options_t* options, const char* id);
ringkv_code_t ringkv_restore_options_set_mode(ringkv_restore_options_t* options, int mode);
ringkv_code_t ringkv_restore_options_set_bucket(ringkv_restore_options_t* options, const char* bucket);
// Each call leaves one more bucket out.
ringkv_code_t ringkv_restore_options_exclude_bucket(ringkv_restore_options_t* options, const char* bucket);
ringkv_code_t ringkv_restore_options_set_into(ringkv_restore_options_t* options, const char* bucket);
ringkv_code_t ringkv_restore_options_set_prefix(ringkv_restore_options_t* options, const char* prefix,
                                                size_t size);
ringkv_code_t ringkv_restore_options_set_shift_expiry(ringkv_restore_options_t* options, int shift);
ringkv_code_t ringkv_restore_options_set_dry_run(ringkv_restore_options_t* options, int dry_run);
ringkv_code_t ringkv_restore_options_set_bytes_per_second(ringkv_restore_options_t* options, uint64_t bytes);
void ringkv_restore_options_cancel(ringkv_restore_options_t* options);
void ringkv_restore_options_free(ringkv_restore_options_t* options);

// `options` and `report` may be NULL. A restore is not atomic, so one that fails may have written keys.
ringkv_code_t ringkv_create_backup(ringkv_store_t* store, const ringkv_backup_options_t* options,
                                   const char* directory, ringkv_report_t** report, ringkv_error_t** error);
ringkv_code_t ringkv_restore_backup(ringkv_store_t* store, const ringkv_restore_options_t* options,
                                    const char* directory, ringkv_report_t** report, ringkv_error_t** error);

// The id of the backup that was made or restored.
const char* ringkv_report_id(const ringkv_report_t* report);
// The document that `kvctl backup create --json` or `kvctl restore --json` prints.
const char* ringkv_report_json(const ringkv_report_t* report);
size_t ringkv_report_warning_count(const ringkv_report_t* report);
const char* ringkv_report_warning(const ringkv_report_t* report, size_t index);
void ringkv_report_free(ringkv_report_t* report);

// ---- Flat results
//
// These functions are for the Python module, where each call of a C function is costly. They copy a whole
// result into memory of the caller.

typedef struct ringkv_flat_t {
  ringkv_entry_t* entry;  // Only ringkv_flat_get sets these two, and the caller owns them.
  ringkv_error_t* error;
  uint64_t revision;
  uint64_t expires_at_ms;
  uint32_t unconfirmed;
  uint32_t ends[4];  // Four strings follow each other in `bytes`, and end at these offsets.
  char bytes[65536];
} ringkv_flat_t;

enum { RINGKV_FLAT_NO_VALUE = -1, RINGKV_FLAT_UNFIT = -2, RINGKV_FLAT_FAILED = -3 };

// The strings are the value, the context, the key and the cursor. Returns the size of the value, or
// RINGKV_FLAT_NO_VALUE. It returns RINGKV_FLAT_UNFIT if the entry has siblings, is a hash
// or a set, or is too large. A NULL argument gives RINGKV_FLAT_FAILED.
int ringkv_flat_entry(const ringkv_entry_t* entry, ringkv_flat_t* flat);
// The strings are the context, the operation id, and the nodes that have acknowledged, each followed by a
// NUL. Returns 0, RINGKV_FLAT_UNFIT or RINGKV_FLAT_FAILED.
int ringkv_flat_receipt(const ringkv_receipt_t* receipt, ringkv_flat_t* flat);
// Calls ringkv_get and ringkv_flat_entry. It hands out the entry only with RINGKV_FLAT_UNFIT, and the error
// with RINGKV_FLAT_FAILED.
int ringkv_flat_get(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                    size_t key_size, ringkv_flat_t* flat);

#ifdef __cplusplus
}  // extern "C"
#endif
#pragma GCC visibility pop

#endif  // RINGKV_C_H_
