#include "storage/rocksdb/rocksdb_blob_gate.h"

#include <cstddef>
#include <cstdint>

namespace ringkv {
namespace {

class GatedBlobFile final : public rocksdb::FSRandomAccessFileOwnerWrapper {
 public:
  GatedBlobFile(std::unique_ptr<rocksdb::FSRandomAccessFile> file, std::string name)
      : FSRandomAccessFileOwnerWrapper(std::move(file)), name_(std::move(name)) {}

  rocksdb::IOStatus Read(uint64_t offset, size_t bytes, const rocksdb::IOOptions& options,
                         rocksdb::Slice* result, char* scratch,
                         rocksdb::IODebugContext* context) const override {
    if (WithoutBlobReads::is_in_force()) return rocksdb::IOStatus::Busy(name_);
    return target()->Read(offset, bytes, options, result, scratch, context);
  }

 private:
  const std::string name_;
};

// It refuses to open a file too, so that one which is missing or damaged stops no walk over keys.
class BlobGate final : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  const char* Name() const override { return "BlobGate"; }

  rocksdb::IOStatus GetFileSize(const std::string& name, const rocksdb::IOOptions& options, uint64_t* bytes,
                                rocksdb::IODebugContext* context) override {
    if (refuses(name)) return rocksdb::IOStatus::Busy(name);
    return target()->GetFileSize(name, options, bytes, context);
  }

  rocksdb::IOStatus NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* context) override {
    if (refuses(name)) return rocksdb::IOStatus::Busy(name);
    rocksdb::IOStatus status = target()->NewRandomAccessFile(name, options, file, context);
    if (status.ok() && is_blob_file(name)) *file = std::make_unique<GatedBlobFile>(std::move(*file), name);
    return status;
  }

 private:
  static bool is_blob_file(const std::string& name) { return name.ends_with(".blob"); }
  static bool refuses(const std::string& name) {
    return WithoutBlobReads::is_in_force() && is_blob_file(name);
  }
};

}  // namespace

std::shared_ptr<rocksdb::FileSystem> gate_blob_reads(const std::shared_ptr<rocksdb::FileSystem>& files) {
  return std::make_shared<BlobGate>(files);
}

}  // namespace ringkv
