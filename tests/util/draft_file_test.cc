#include "util/draft_file.h"

#include <gtest/gtest.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

namespace ringkv {
namespace {

class DraftFileTest : public testing::Test {
 protected:
  using Contents = std::map<std::string, std::string>;

  void SetUp() override {
    ASSERT_NE(::mkdtemp(directory_.data()), nullptr);
    path_ = directory_ + "/file";
    std::ofstream(path_) << "old";
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  Contents contents() const {
    Contents found;
    for (const auto& entry : std::filesystem::directory_iterator(directory_)) {
      std::ifstream in(entry.path());
      std::getline(in, found[entry.path().filename()]);
    }
    return found;
  }

  std::string directory_ = testing::TempDir() + "ringkv-test-XXXXXX";
  std::string path_;
};

TEST_F(DraftFileTest, TheFileChangesOnlyAtTheCommit) {
  DraftFile draft(path_);
  ASSERT_FALSE(draft.create(".new"));
  ASSERT_FALSE(draft.write("new"));
  EXPECT_EQ(contents(), (Contents{{"file", "old"}, {"file.new", "new"}}));
  EXPECT_FALSE(draft.is_renamed());

  ASSERT_FALSE(draft.commit());
  EXPECT_EQ(contents(), (Contents{{"file", "new"}}));
  EXPECT_TRUE(draft.is_renamed());
  EXPECT_EQ(std::filesystem::status(path_).permissions(), std::filesystem::perms{0600});
}

TEST_F(DraftFileTest, DraftsWithChosenNamesDoNotCollideAndAreRemoved) {
  {
    DraftFile one(path_);
    DraftFile other(path_);
    ASSERT_FALSE(one.create(".XXXXXX"));
    ASSERT_FALSE(other.create(".XXXXXX"));
    EXPECT_EQ(contents().size(), 3U);
  }
  EXPECT_EQ(contents(), (Contents{{"file", "old"}}));
}

TEST_F(DraftFileTest, ALinkInThePlaceOfTheDraftIsNotFollowed) {
  std::ofstream(directory_ + "/other") << "kept";
  std::filesystem::create_symlink("other", path_ + ".new");

  ASSERT_FALSE(write_through_draft(path_, ".new", "new"));

  EXPECT_EQ(contents(), (Contents{{"file", "new"}, {"other", "kept"}}));
}

TEST_F(DraftFileTest, WithoutOverwriteAnExistingFileStays) {
  const FileError error =
      write_through_draft(path_, ".new", "new", {.overwrite = false}).value_or(FileError());

  EXPECT_EQ(error.number, EEXIST);
  EXPECT_EQ(contents(), (Contents{{"file", "old"}}));
}

TEST_F(DraftFileTest, AnErrorNamesTheStepAndThePath) {
  const FileError error = write_through_draft(directory_ + "/none/file", ".new", "new").value_or(FileError());

  EXPECT_EQ(error.verb, "create");
  EXPECT_EQ(error.path, directory_ + "/none/file.new");
  EXPECT_EQ(error.number, ENOENT);
}

}  // namespace
}  // namespace ringkv
