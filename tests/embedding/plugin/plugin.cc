// A plugin that counts in a peer how often it has been called.
#include <iostream>
#include <string>
#include <vector>

#include "ringkv/db.h"

extern "C" int count_call(const char* directory) {
  const auto db = ringkv::Db::open({.data_directory = directory, .bootstrap = true, .replicas = 1});
  if (!db.ok()) {
    std::cerr << db.status().to_string() << '\n';
    return -1;
  }
  int calls = 0;
  const auto written = (*db)->modify("calls", [&calls](const std::vector<std::string>& siblings) {
    calls = siblings.empty() ? 1 : std::stoi(siblings.front()) + 1;
    return std::to_string(calls);
  });
  return written.ok() ? calls : -1;
}
