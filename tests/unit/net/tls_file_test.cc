#include "broker/net/layers/tls/tls_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/pem.h>

#include <ctime>

#include "broker/net/layers/tls/tls_context.h"
#include "broker/net/layers/tls/tls_pem.h"
#include "tests/unit/net/test_certificates.h"

namespace godwit::net::test {
namespace {

std::string der_of_block(const std::string& pem) {
  const OpensslPointer<BIO> in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  char* name = nullptr;
  char* header = nullptr;
  unsigned char* data = nullptr;
  long size = 0;
  EXPECT_EQ(PEM_read_bio(in.get(), &name, &header, &data, &size), 1);
  std::string der(reinterpret_cast<char*>(data), static_cast<std::size_t>(size));
  OPENSSL_free(name);
  OPENSSL_free(header);
  OPENSSL_free(data);
  return der;
}

TEST(TlsFile, der_becomes_pem) {
  TestCa ca;
  const TlsCertificate server = issue_for_server(ca);
  for (const std::string& pem : {server.chain.pem, server.key.pem, ca.crl({}).pem}) {
    EXPECT_EQ(pem_of_der(der_of_block(pem), "f").value(), pem);
    EXPECT_EQ(pem_of_der(pem, "f").value(), std::nullopt);
  }
  const std::string leaf = der_of_block(server.chain.pem);
  const std::string both = leaf + der_of_block(ca.certificate().pem);
  EXPECT_EQ(pem_of_der(both, "f").value(), server.chain.pem + ca.certificate().pem);
  EXPECT_FALSE(pem_of_der(both.substr(0, both.size() - 9), "f"));
  EXPECT_EQ(pem_of_der("0 s:CN = a\n" + server.chain.pem, "f").value(), std::nullopt);
}

TEST(TlsFile, pasted_pem_is_tidied) {
  const std::string pem = TestCa().certificate().pem;
  std::string pasted = "  ";
  for (const char c : pem) {
    pasted += c == '\n' ? " \n\n\t" : std::string(1, c);
  }
  EXPECT_EQ(tidy_pem(pasted), pem);
  EXPECT_EQ(tidy_pem(pem.substr(0, pem.size() - 1) + pem), pem + pem);
  const std::string with_headers = "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA\n";
  EXPECT_EQ(tidy_pem(with_headers), with_headers);
}

TEST(TlsFile, a_text_of_another_kind_is_named) {
  TestCa ca;
  const TlsCertificate server = issue_for_server(ca);
  EXPECT_THAT(parse_certificates(server.key).error().text, testing::HasSubstr("kind PRIVATE KEY"));
  EXPECT_THAT(parse_key(server.chain, "").error().text, testing::HasSubstr("kind CERTIFICATE"));
  TlsText one_line = server.chain;
  std::ranges::replace(one_line.pem, '\n', ' ');
  EXPECT_THAT(parse_certificates(one_line).error().text, testing::HasSubstr("line ends are lost"));
}

TEST(TlsFile, a_chain_is_sorted_if_its_leaf_is_not_first) {
  TestCa root;
  TestCa middle({.common_name = "middle"}, root);
  TlsServerSettings settings;
  settings.certificate = issue_for_server(middle);
  const std::string leaf = settings.certificate.chain.pem;
  settings.certificate.chain.pem = middle.certificate().pem + root.certificate().pem + leaf;
  EXPECT_EQ(chain_with_leaf_first(settings.certificate),
            leaf + middle.certificate().pem + root.certificate().pem);
  EXPECT_TRUE(TlsContext::server(settings));
}

TEST(TlsFile, dates_out_of_range_are_named) {
  using testing::ElementsAre;
  using testing::HasSubstr;
  TestCa ca;
  const TlsText chain = issue_for_server(ca).chain;
  const std::int64_t now = std::time(nullptr);
  constexpr std::int64_t kWeek = 7 * 86'400L;
  EXPECT_THAT(date_warnings(chain, now), ElementsAre());
  EXPECT_THAT(date_warnings(chain, now + kWeek),
              ElementsAre(HasSubstr("server.pem: the certificate /CN=localhost has expired on 2")));
  EXPECT_THAT(date_warnings(chain, now - kWeek), ElementsAre(HasSubstr("is not yet valid")));
  EXPECT_THAT(date_warnings(ca.crl({}), now + kWeek),
              ElementsAre(HasSubstr("the revocation list of /CN=test CA has expired")));
  TlsText many;
  for (std::size_t i = 0; i <= kDateWarningsMax; ++i) {
    many.pem += chain.pem;
  }
  EXPECT_EQ(date_warnings(many, now + kWeek).size(), kDateWarningsMax);
}

}  // namespace
}  // namespace godwit::net::test
