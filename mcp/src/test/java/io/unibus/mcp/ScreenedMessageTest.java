package io.unibus.mcp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a server gets of a client's message. Each character stands for one byte, and an apostrophe for a quotation mark. */
final class ScreenedMessageTest {
    /** The beginnings of a message that stays in memory, and of one that waits in a file. */
    private static final List<String> PADDINGS = List.of("", " ".repeat(70_000));

    private static String screen(String message) throws IOException {
        byte[] bytes = message.replace('\'', '"').getBytes(ISO_8859_1);
        try (ScreenedMessage screened = ScreenedMessage.read(new ByteArrayInputStream(bytes))) {
            byte[] content = screened.content().readAllBytes();
            assertThat(screened.length()).isEqualTo(content.length);
            return new String(content, ISO_8859_1).replace('"', '\'');
        }
    }

    private static void assertRefused(String message, String... partsOfError) {
        for (String padding : PADDINGS) {
            assertThatExceptionOfType(RefusedMessageException.class)
                    .isThrownBy(() -> screen(padding + message))
                    .satisfies(e -> assertThat(e.response().toString().replace('"', '\''))
                            .contains(partsOfError));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ 'id':1.50, 'method':'tools/call', 'params':{'arguments':{'roots':['\\u00e9'],'capabilities':{'roots':1}}} }",
                "{'id':1,'result':{'action':'accept','content':{'roots':'carrots'}}}",
                "{'id':1,'method':'tools/call','params':{'inputResponses':{'roots':{'action':'decline'}}}}",
                "[{'id':1,'method':'ping','params':[]},{'id':2,'result':{}}]"
            })
    void messageWithoutRootsKeepsEveryByte(String message) throws IOException {
        for (String padding : PADDINGS) {
            assertThat(screen(padding + message)).isEqualTo(padding + message);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'roots':{}} | {}",
                "{'roots':{'listChanged':true},'a':{}} | {'a':{}}",
                "{ 'a':',' , 'roots' : 'text' } | {'a':','}",
                "{'a':1,'roots':1,'b':2} | {'a':1,'b':2}",
                "{'roots':{},'a':1,'r\\u006fots':{},'ROOTS':7} | {'a':1}",
                "{'roots':null,'roots':[]} | {}"
            })
    void capabilityIsRemovedInBothRevisions(String declared, String left) throws IOException {
        for (String form : List.of(
                "{'params':{'capabilities':X},'method':'initialize','id':1}",
                "[{'params':{'capabilities':X,'capabilities':X},'params':{'capabilities':X}}]",
                "{'id':1,'method':'tools/list','params':{'_meta':{'io.modelcontextprotocol\\/clientCapabilities':X}}}")) {
            for (String padding : PADDINGS) {
                assertThat(screen(padding + form.replace("X", declared)).replace(" ", ""))
                        .isEqualTo(form.replace("X", left));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'result':{'roots':X}",
                "'result':{'roots':X},'result':{}",
                "'result':{},'result':{'roots':[],'roots':X}",
                "'\\u0072esult':{'\\u0072oots':X}",
                "'Result':{'Root\\u017f':X}",
                "'result':{'roots\\u0000more':X}",
                "'error':{},'result':{'roots':X}"
            })
    void responseWithRootsBecomesAnError(String fields) throws IOException {
        for (String padding : PADDINGS) {
            assertThat(screen(padding + "{" + fields.replace("X", "[{'uri':'file:///a'}]") + ",'id':'r'}"))
                    .startsWith("{'jsonrpc':'2.0','id':'r','error':{'code':-32601,")
                    .doesNotContain("file:");
        }
    }

    @Test
    void notificationOfNewRootsIsDropped() throws IOException {
        assertThat(screen("{'method':'notifications\\/roots/list_changed','method':'other'}"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'params':{'inputResponses':{'a':{},'b':{'roots':[]}}}",
                "'params':{'input_responses':{'a':{'roots':[]}}}",
                "'result':{'roots':[]}"
            })
    void requestWithRootsIsRefused(String fields) {
        assertRefused("{" + fields + ",'method':'tools/call','id':4}", "'id':4", "roots-refused", "--pass-roots");
    }

    @Test
    void batchWithRootsIsRefused() {
        assertRefused("[{'id':1,'method':'ping'},{'id':2,'result':{'roots':[]}}]", "'2.0','error'", "roots-refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[[{'result':{'roots':[]}}]]", "{'id':1,'result':[[{'uri':'file:///a'}]]}"})
    void fieldsWithoutNamesAreRefused(String message) {
        assertRefused(message, "-32600");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}{'result':{'roots':[]}}",
                "{'result':",
                "[{}",
                "{'params':[",
                "{result:{}}",
                "{/**/}",
                "{\0}\0",
                "{'a':'\300\242'}"
            })
    void anythingButOneStrictValueIsRefused(String message) {
        assertRefused(message, "-32700");
    }

    @Test
    void nestedValueCannotBecomeALineOfItsOwn() throws IOException {
        assertThat(screen("{'a':\r{'result':{'roots':[]}}\n}")).isEqualTo("{'a': {'result':{'roots':[]}} }");
    }

    @Test
    void tooLargeMessageIsRefused() {
        assertRefused(" ".repeat(ScreenedMessage.MAX_BYTES) + "{}", "too-large", "-31000");
    }
}
