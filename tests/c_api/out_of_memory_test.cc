// Options that could not be created must not stand for the defaults. This is a program of its own, because it
// replaces operator new.
#include <dlfcn.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <new>

#include "ringkv/c.h"

namespace {

thread_local bool is_out_of_memory = false;

}  // namespace

// The real operator does the work, so the real operator delete still fits, also under a sanitizer.
// NOLINTNEXTLINE(misc-new-delete-overloads,cert-dcl54-cpp)
__attribute__((visibility("default"))) void* operator new(size_t bytes) {
  static const auto real_new = reinterpret_cast<void* (*)(size_t)>(dlsym(RTLD_NEXT, "_Znwm"));
  if (is_out_of_memory) throw std::bad_alloc();
  return real_new(bytes);
}

namespace {

template <class Handle>
Handle* create_without_memory(Handle* (*create)()) {
  is_out_of_memory = true;
  Handle* handle = create();
  is_out_of_memory = false;
  return handle;
}

class OptionsWithoutMemory : public testing::Test {
 protected:
  void SetUp() override {
    ringkv_options_t* options = ringkv_options_create();
    ringkv_options_set_in_memory(options, 1);
    const ringkv_code_t code = ringkv_open(nullptr, options, &store_, nullptr);
    ringkv_options_free(options);
    ASSERT_EQ(code, RINGKV_OK);
  }

  void TearDown() override { ringkv_store_free(store_); }

  // `call` gets the options and the place for an error. The second round shows that freeing does no harm.
  template <class Handle, class Call>
  static void expect_failure(Handle* (*create)(), void (*release)(Handle*), const Call& call) {
    for (int round = 0; round < 2; ++round) {
      Handle* options = create_without_memory(create);
      ringkv_error_t* error = nullptr;
      EXPECT_EQ(call(options, &error), RINGKV_INTERNAL);
      EXPECT_STREQ(ringkv_error_message(error), "creating the options: out of memory");
      ringkv_error_free(error);
      release(options);
    }
  }

  ringkv_store_t* store_ = nullptr;
};

TEST_F(OptionsWithoutMemory, AConditionalWriteFailsAndWritesNothing) {
  expect_failure(ringkv_request_options_create, ringkv_request_options_free, [&](auto options, auto error) {
    EXPECT_EQ(ringkv_request_options_set_if_revision(options, 7), RINGKV_INTERNAL);
    return ringkv_put(store_, options, "k", 1, "v", 1, nullptr, error);
  });

  ringkv_entry_t* entry = nullptr;
  ASSERT_EQ(ringkv_get(store_, nullptr, "k", 1, &entry, nullptr), RINGKV_OK);
  EXPECT_EQ(ringkv_entry_value_count(entry), 0U);
  ringkv_entry_free(entry);
}

TEST_F(OptionsWithoutMemory, EveryOtherKindFailsItsCall) {
  ringkv_store_t* other = nullptr;
  expect_failure(ringkv_options_create, ringkv_options_free,
                 [&](auto options, auto error) { return ringkv_open(nullptr, options, &other, error); });
  expect_failure(ringkv_client_options_create, ringkv_client_options_free,
                 [&](auto options, auto error) { return ringkv_connect(options, &other, error); });
  expect_failure(ringkv_bucket_options_create, ringkv_bucket_options_free,
                 [&](auto options, auto error) { return ringkv_create_bucket(store_, "b", options, error); });
  expect_failure(ringkv_wait_options_create, ringkv_wait_options_free,
                 [&](auto options, auto error) { return ringkv_wait_until_joined(store_, options, error); });
  expect_failure(ringkv_backup_options_create, ringkv_backup_options_free, [&](auto options, auto error) {
    return ringkv_create_backup(store_, options, "", nullptr, error);
  });
  expect_failure(ringkv_restore_options_create, ringkv_restore_options_free, [&](auto options, auto error) {
    return ringkv_restore_backup(store_, options, "", nullptr, error);
  });
}

}  // namespace
