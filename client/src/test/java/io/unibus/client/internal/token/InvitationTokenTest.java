package io.unibus.client.internal.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.invitation.InvitationString;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the text of invitation strings, as people and programs pass it on. */
final class InvitationTokenTest {
    private static final Endpoint ALICE = Endpoint.parse("UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4");
    private static final BusAddress ADDRESS = new BusAddress(
            List.of(URI.create("https://bus.example:8420"), URI.create("https://[fd00::2]/bus1")),
            Optional.of(new AuthorityPin("ab".repeat(32), Optional.empty())));
    private static final InvitationToken.Destination ROOM = new InvitationToken.Destination(
            new RoomId("g0123456789abcdefghjkmnpqrs"),
            new Subject("team.chat"),
            Optional.of(new InvitationToken.Origin(ALICE, new ChainHead(7, ChainDigest.of(new byte[32])))));
    private static final Instant EXPIRY = Instant.parse("2040-01-01T00:00:00Z");

    private final InvitationToken token = InvitationToken.generate(ADDRESS, Optional.of(ROOM), EXPIRY);
    private final String text = token.text();

    @Test
    void everythingComesBack() {
        InvitationToken read = InvitationToken.parse(text);

        assertThat(text).matches("unibus1[0-9a-z]{300,400}");
        assertThat(read.address()).isEqualTo(ADDRESS);
        assertThat(read.destination()).contains(ROOM);
        assertThat(read.expiresAt()).isEqualTo(EXPIRY);
        assertThat(read.proofFor(ALICE).isValid(token.id(), Optional.of(ROOM.room()), ALICE))
                .isTrue();
    }

    @Test
    void vectorOfTheSpecificationHolds() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "internals", "crypto.md"));
        String vector = page.substring(page.indexOf("\ninvitation:\n"));

        InvitationToken read = InvitationToken.parse(vector);

        assertThat(read.address()).isEqualTo(ADDRESS);
        assertThat(read.destination()).contains(ROOM);
        assertThat(read.expiresAt()).isEqualTo(EXPIRY);
        assertThat(vector.replace("\n", "")).contains(read.text());
        assertThat(page)
                .contains(
                        "`unibus invitation v1`",
                        "joiner: " + ALICE.nkey(),
                        "proof: " + read.proofFor(ALICE).signature());
    }

    @Test
    void survivesMailChatAndShell() {
        assertThat(List.of(
                        "  " + text + "\r\n",
                        "\"" + text + "\"",
                        "\u201c" + text + "\u201d.",
                        "`unibus join " + text + "`",
                        text.toUpperCase(Locale.ROOT),
                        text.replace('0', 'O'),
                        text.replaceAll(".{72}", "$0\n"),
                        text.replaceAll(".{75}", "$0=\r\n"),
                        "Alice wrote:\n> > Use unibus 2 minutes from now:\n> > " + text.replaceAll(".{60}", "$0\n> > ")
                                + "\n> > Regards"))
                .allSatisfy(passed ->
                        assertThat(InvitationToken.parse(passed).text()).isEqualTo(text));
    }

    @Test
    void everyTruncationIsCalledSo() {
        for (int length = "unibus1".length(); length < text.length(); length++) {
            assertRefused(text.substring(0, length), "truncated");
        }
        assertRefused(text.substring(20), "beginning is missing");
    }

    @Test
    void everyWrongCharacterIsCalledMistyped() {
        for (int at = "unibus1".length(); at < text.length(); at++) {
            char wrong = text.charAt(at) == 'a' ? 'b' : 'a';
            assertRefused(text.substring(0, at) + wrong + text.substring(at + 1), "mistyped");
        }
    }

    @Test
    void aLaterVersionAsksForANewerProgram() {
        assertRefused(text.replace("unibus1", "unibus2"), "needs a newer unibus");
    }

    @Test
    void contentThatNoUnibusWritesIsRefused() {
        assertRefused(TokenText.write(new byte[3]), "no unibus has written it");
    }

    @Test
    void theSecretIsShownNowhere() {
        String secret = text.substring(14, 30);

        assertThat(token + " " + InvitationString.parse(text)).doesNotContain(secret);
        assertThat(TokenText.redact("there is no command '" + text.replaceAll(".{40}", "$0\n> ") + "' here"))
                .matches("there is no command 'unibus1\\.\\.\\.[\\s>]*' here");
    }

    @Test
    void urlsOfTheOtherNodesAreAddedUnlessAProxyIsUsed() {
        List<URI> listed = List.of(URI.create("http://10.0.0.1:8420"), URI.create("http://10.0.0.2:8420"));

        assertThat(urlsFrom("http://10.0.0.2:8420", listed)).containsExactly(listed.get(1), listed.get(0));
        assertThat(urlsFrom("http://127.0.0.1:8420", listed)).startsWith(listed.get(0), listed.get(1));
        assertThat(urlsFrom("https://bus.example", listed)).containsExactly(URI.create("https://bus.example"));
    }

    private static List<URI> urlsFrom(String own, List<URI> listed) {
        return new InviterAddress(List.of(URI.create(own)), Optional.empty(), List.of())
                .forJoiners(() -> listed, List.of(), List.of())
                .urls();
    }

    private void assertRefused(String passed, String reason) {
        assertThatThrownBy(() -> InvitationToken.parse(passed))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining(text.substring(14, 30));
    }
}
