// Runs three peers in one C program, stops one, and reads all the data through another.
// Usage: c_example DIRECTORY, where the directory is new or empty.
#include <ringkv/c.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { kPeers = 3, kKeys = 100 };

static ringkv_store_t* peers[kPeers];
static ringkv_error_t* error;

static void close_peers(void) {
  for (int i = 0; i < kPeers; ++i) ringkv_store_free(peers[i]);
}

static void check(ringkv_code_t code) {
  if (code == RINGKV_OK) return;
  fprintf(stderr, "%s: %s\n", ringkv_code_name(code), ringkv_error_message(error));
  ringkv_error_free(error);
  close_peers();
  exit(1);
}

// The first peer founds the cluster, and the others join it.
static void open_peer(const char* parent, int index) {
  char name[16];
  char directory[4096];
  snprintf(name, sizeof name, "n%d", index + 1);
  snprintf(directory, sizeof directory, "%s/%s", parent, name);

  ringkv_options_t* options = ringkv_options_create();
  ringkv_options_set_name(options, name);
  ringkv_options_set_peer_address(options, "127.0.0.1:0");
  ringkv_options_set_bootstrap(options, index == 0);
  if (index > 0) ringkv_options_add_join(options, ringkv_store_peer_address(peers[0]));
  const ringkv_code_t code = ringkv_open(directory, options, &peers[index], &error);
  ringkv_options_free(options);
  check(code);
}

int main(int argc, char** argv) {
  if (argc != 2) {
    fprintf(stderr, "usage: c_example DIRECTORY\n");
    return 2;
  }
  for (int i = 0; i < kPeers; ++i) open_peer(argv[1], i);
  for (int i = 0; i < kPeers; ++i) check(ringkv_wait_until_joined(peers[i], NULL, &error));

  char key[32];
  for (int i = 0; i < kKeys; ++i) {
    snprintf(key, sizeof key, "item:%d", i);
    check(ringkv_put(peers[0], NULL, key, strlen(key), key, strlen(key), NULL, &error));
  }

  check(ringkv_close(peers[0], &error));

  int found = 0;
  for (int i = 0; i < kKeys; ++i) {
    snprintf(key, sizeof key, "item:%d", i);
    ringkv_entry_t* entry = NULL;
    check(ringkv_get(peers[1], NULL, key, strlen(key), &entry, &error));
    found += ringkv_entry_value_count(entry) == 1 && strcmp(ringkv_entry_value(entry, 0, NULL), key) == 0;
    ringkv_entry_free(entry);
  }
  printf("read %d of %d keys without n1\n", found, kKeys);
  close_peers();
  return found == kKeys ? 0 : 1;
}
