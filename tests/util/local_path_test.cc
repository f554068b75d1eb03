#include "util/local_path.h"

#include <gtest/gtest.h>

#include <string>

#include "ringkv/backup.h"
#include "ringkv/client.h"
#include "ringkv/cluster_secret.h"
#include "ringkv/credentials.h"
#include "ringkv/db.h"
#include "ringkv/log.h"

namespace ringkv {
namespace {

TEST(LocalPath, RefusesAUrlWithoutShowingItsPassword) {
  for (const char* url : {"s3://b/x", "s3:/b/x", "GS://b", "file:///x", "git+ssh://ada:secret@h/x"}) {
    EXPECT_EQ(check_local_path(url).code(), StatusCode::kInvalidArgument) << url;
    EXPECT_EQ(check_local_path(url).message().find("secret"), std::string::npos);
  }
}

TEST(LocalPath, TakesOtherPathsWithColons) {
  for (const char* path : {"", "-", ":/", "./s3://b", "/s3://b", "a/s3://b", "at-10:30/x", "10:/x"})
    EXPECT_TRUE(check_local_path(path).ok()) << path;
}

TEST(LocalPath, TheLibraryChecksItsPaths) {
  const std::string url = "s3://b/x";
  for (const Status& status :
       {Db::open({.data_directory = url}).status(), Client::connect({.data_directory = url}).status(),
        read_credentials_file(url).status(), LogFile::open({.file = url}).status(),
        list_backups(url).status(), create_cluster_secret(url), append_to_cluster_secret(url),
        prune_cluster_secret(url)})
    EXPECT_EQ(status, check_local_path(url));
}

}  // namespace
}  // namespace ringkv
