// Runs oidc-provider on loopback, for people who sign on in a browser. Any name gets in.
// The arguments are the port, a file with the private keys as a JWKS, the proxy's callback, and the
// seconds for which an ID token lives.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const [port, file, callback, seconds] = process.argv.slice(2);
const kGroups = { ann: ["staff", "support"], bob: ["staff"] };

const provider = new Provider(`http://127.0.0.1:${port}`, {
  jwks: JSON.parse(readFileSync(file, "utf8")),
  clients: [{
    client_id: "godwit-page",
    client_secret: "the-secret-of-the-proxy",
    grant_types: ["authorization_code", "refresh_token"],
    redirect_uris: [callback],
  }],
  claims: { email: ["email", "email_verified"], groups: ["groups"] },
  conformIdTokenClaims: false, // As with most providers, the ID token has the claims of its scopes.
  cookies: { keys: ["a key for the cookies"] },
  features: { devInteractions: { enabled: false } },
  findAccount: (_, accountId) => ({
    accountId,
    claims: () => ({ sub: accountId, email: `${accountId}@example.org`, email_verified: true, groups: kGroups[accountId] ?? [] }),
  }),
  issueRefreshToken: () => true,
  ttl: { IdToken: Number(seconds) },
});

async function interact(request, response, accountId) {
  if (!accountId) {
    response.setHeader("Content-Type", "text/html");
    response.end('<link rel=icon href="data:,"><form><label>Name <input name=name></label><button>Continue</button></form>');
    return;
  }
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

const serve = provider.callback();
createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url, provider.issuer);
  return pathname.startsWith("/interaction/") ? interact(request, response, searchParams.get("name")) : serve(request, response);
}).listen(Number(port), "127.0.0.1", () => console.log("ready"));
