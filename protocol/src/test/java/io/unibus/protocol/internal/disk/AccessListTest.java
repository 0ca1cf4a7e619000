package io.unibus.protocol.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccessListTest {
    private final UserPrincipal alice = () -> "alice";
    private final UserPrincipal bob = () -> "bob";

    @ParameterizedTest
    @CsvSource({
        "ALLOW,READ_DATA,false",
        "ALLOW,WRITE_DATA,false",
        "ALLOW,WRITE_ACL,false",
        "ALLOW,READ_ATTRIBUTES,true",
        "DENY,READ_DATA,true"
    })
    void anotherUserMayNeitherReadNorChangeAPrivateFile(
            AclEntryType type, AclEntryPermission permission, boolean isPrivate) {
        List<AclEntry> entries = new ArrayList<>(AccessList.only(alice, false).entries());
        entries.add(AclEntry.newBuilder()
                .setType(type)
                .setPrincipal(bob)
                .setPermissions(permission)
                .build());

        assertThat(new AccessList(entries).admitsOnly(List.of(alice))).isEqualTo(isPrivate);
    }

    @Test
    void fileWithoutAListIsNotPrivate() {
        assertThat(new AccessList(List.of()).admitsOnly(List.of(alice))).isFalse();
    }

    @Test
    void directoryPassesItsListOn() {
        assertThat(AccessList.only(alice, true).entries().get(0).flags())
                .containsExactlyInAnyOrder(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
}
