#include "storage/rocksdb/rocksdb_erasure_trigger.h"

#include <rocksdb/utilities/table_properties_collectors.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace ringkv {
namespace {

class SelectiveCollector final : public rocksdb::TablePropertiesCollector {
 public:
  SelectiveCollector(rocksdb::TablePropertiesCollector* inner, std::string ignored_prefixes)
      : inner_(inner), ignored_prefixes_(std::move(ignored_prefixes)) {}
  const char* Name() const override { return inner_->Name(); }

  rocksdb::Status AddUserKey(const rocksdb::Slice& key, const rocksdb::Slice& value, rocksdb::EntryType type,
                             rocksdb::SequenceNumber sequence, uint64_t file_bytes) override {
    if (!key.empty() && ignored_prefixes_.contains(key[0])) return {};
    return inner_->AddUserKey(key, value, type, sequence, file_bytes);
  }
  rocksdb::Status Finish(rocksdb::UserCollectedProperties* properties) override {
    return inner_->Finish(properties);
  }
  rocksdb::UserCollectedProperties GetReadableProperties() const override {
    return inner_->GetReadableProperties();
  }
  bool NeedCompact() const override { return inner_->NeedCompact(); }

 private:
  const std::unique_ptr<rocksdb::TablePropertiesCollector> inner_;
  const std::string ignored_prefixes_;
};

class SelectiveCollectorFactory final : public rocksdb::TablePropertiesCollectorFactory {
 public:
  SelectiveCollectorFactory(std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> inner,
                            std::string_view ignored_prefixes)
      : inner_(std::move(inner)), ignored_prefixes_(ignored_prefixes) {}
  const char* Name() const override { return "SelectiveCollectorFactory"; }

  rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context context) override {
    return new SelectiveCollector(inner_->CreateTablePropertiesCollector(context), ignored_prefixes_);
  }

 private:
  const std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> inner_;
  const std::string ignored_prefixes_;
};

}  // namespace

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> erasure_trigger(std::string_view ignored_prefixes) {
  constexpr size_t kEntries = 20'000;
  auto trigger = rocksdb::NewCompactOnDeletionCollectorFactory(kEntries, kEntries / 2);
  if (ignored_prefixes.empty()) return trigger;
  return std::make_shared<SelectiveCollectorFactory>(std::move(trigger), ignored_prefixes);
}

}  // namespace ringkv
