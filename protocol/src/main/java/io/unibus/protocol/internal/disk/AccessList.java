package io.unibus.protocol.internal.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;

/** The access control list of a file on Windows, which is also an attribute to create a file with. */
record AccessList(List<AclEntry> entries) implements FileAttribute<List<AclEntry>> {
    /** The security identifiers of SYSTEM and the administrators, who can take any file, and the two that stand for its owner. */
    private static final List<String> TRUSTED = List.of("S-1-5-18", "S-1-5-32-544", "S-1-3-0", "S-1-3-4");

    private static final Set<AclEntryPermission> HARMLESS = Set.of(
            AclEntryPermission.READ_ATTRIBUTES,
            AclEntryPermission.READ_NAMED_ATTRS,
            AclEntryPermission.READ_ACL,
            AclEntryPermission.EXECUTE,
            AclEntryPermission.SYNCHRONIZE);

    static AccessList read(Path path) throws IOException {
        return new AccessList(
                Files.getFileAttributeView(path, AclFileAttributeView.class).getAcl());
    }

    /** Returns the list for one user alone. A directory passes it on, since Windows checks only the list of the file itself. */
    static AccessList only(UserPrincipal user, boolean isDirectory) {
        return new AccessList(List.of(AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(user)
                .setPermissions(AclEntryPermission.values())
                .setFlags(isDirectory ? Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT) : Set.of())
                .build()));
    }

    /** Returns whether it admits nobody but these users and the system. A file system such as FAT has no entries, and admits all. */
    boolean admitsOnly(List<UserPrincipal> users) {
        return !entries.isEmpty()
                && entries.stream()
                        .filter(entry -> entry.type() == AclEntryType.ALLOW && !isHarmless(entry.permissions()))
                        .map(AclEntry::principal)
                        .allMatch(principal -> users.contains(principal) || isTrusted(principal));
    }

    private static boolean isHarmless(Set<AclEntryPermission> permissions) {
        return !permissions.isEmpty() && HARMLESS.containsAll(permissions); // Java shows generic rights as none
    }

    /** Compares hash codes. The names of these accounts depend on the language, and Java shows their identifiers in no other way. */
    private static boolean isTrusted(UserPrincipal principal) {
        return TRUSTED.stream().anyMatch(identifier -> identifier.hashCode() == principal.hashCode());
    }

    @Override
    public String name() {
        return "acl:acl";
    }

    @Override
    public List<AclEntry> value() {
        return entries;
    }
}
