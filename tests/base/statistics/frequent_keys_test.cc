#include "base/statistics/frequent_keys.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

namespace ringkv {
namespace {

TEST(FrequentKeys, MissAtMostOneRequestIn257OfAnyKey) {
  constexpr uint64_t kRequests = 100'000;
  FrequentKeys<int> keys;
  std::map<int, uint64_t> exact;
  std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp): the test must be repeatable
  for (uint64_t i = 0; i < kRequests; ++i) {
    const auto key = static_cast<int>(random() % (uint32_t{1} << random() % 24));
    ++exact[key];
    if (auto* entry = keys.add(identity_of("", std::to_string(key)))) entry->details = key;
    ASSERT_LE(keys.entries().size(), 256U);
  }

  std::map<int, uint64_t> counted;
  for (const auto& entry : keys.entries()) counted[entry.details] += entry.requests;
  EXPECT_EQ(keys.requests(), kRequests);
  for (const auto& [key, requests] : exact) {
    EXPECT_LE(counted[key], requests) << key;
    EXPECT_GE(counted[key] + kRequests / 257, requests) << key;
  }
}

TEST(FrequentKeys, CallNoKeyOfAUniformLoadHot) {
  FrequentKeys<> keys;
  for (int i = 0; i < 20'000; ++i)
    ASSERT_FALSE(is_hot(keys, keys.add(identity_of("", std::to_string(i % 200)))));
  keys.clear();
  for (int i = 1; i <= 10; ++i) EXPECT_EQ(is_hot(keys, keys.add(identity_of("", "k"))), i >= 8);
}

}  // namespace
}  // namespace ringkv
