#include "runtime/tls/tls_pem.h"

#include <gtest/gtest.h>
#include <openssl/err.h>

#include <string>

#include "runtime/tls/tls_issuer.h"

namespace ringkv {
namespace {

class PemText : public testing::Test {
 protected:
  static std::string with_line_ends(const std::string& text, const std::string& line_end) {
    std::string changed;
    for (const char letter : text) changed += letter == '\n' ? line_end : std::string(1, letter);
    return changed;
  }
  static std::string fault_of(const std::string& text) {
    return certificates_from_pem(text, "f").status().message();
  }

  const Issuer made = make_cluster_authority(ClusterId{1}, 1'800'000'000'000);
  const std::string certificate = pem_of(Certificates{made.certificate});
  const std::string key = pem_of(std::vector<PrivateKey>{made.key});
};

TEST_F(PemText, IsReadHoweverItWasSaved) {
  const std::string plain = certificate + key + certificate;
  std::string utf16 = "\xff\xfe";
  for (const char letter : plain) utf16.append({letter, '\0'});

  for (const std::string& text :
       {plain, "\xef\xbb\xbf" + with_line_ends(plain, "\r\n"), with_line_ends(plain, "\r"),
        with_line_ends(plain, " \n\n\t  "), with_line_ends(plain, ""), utf16,
        "Bag Attributes\n" + certificate + "-----\nsubject=x\n" + key + certificate + "the end"}) {
    EXPECT_EQ(pem_of(*certificates_from_pem(text, "f")), certificate + certificate);
    EXPECT_EQ(pem_of(*keys_from_pem(text, "f")), key);
  }
}

TEST_F(PemText, ThatIsDamagedIsNeverSkipped) {
  const std::string begin = "-----BEGIN CERTIFICATE-----\n";
  const std::string end = "\n-----END CERTIFICATE-----\n";

  EXPECT_EQ(fault_of(certificate + certificate.substr(0, 100)),
            "f is malformed: certificate 2 has no END line");
  EXPECT_EQ(fault_of(certificate.substr(0, 100) + certificate),
            "f is malformed: certificate 1 has no END line");
  EXPECT_EQ(fault_of(begin + "!!!!" + end), "f is malformed: certificate 1 is not valid base64");
  EXPECT_EQ(fault_of(begin + "AAAA" + end), "f is malformed: certificate 1 can't be decoded");
  EXPECT_EQ(ERR_peek_error(), 0U);
  EXPECT_TRUE(fault_of(key).starts_with("f holds no certificate in PEM format"));
}

}  // namespace
}  // namespace ringkv
