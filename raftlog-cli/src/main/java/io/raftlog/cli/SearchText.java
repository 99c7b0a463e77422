package io.raftlog.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Rejects search text that the JVM could not decode, as happens in a locale that is not UTF-8. The
 * search would otherwise report that no record matches.
 */
final class SearchText implements ITypeConverter<String> {
  @Override
  public String convert(String argument) {
    if (argument.indexOf(AppendCommand.REPLACEMENT_CHARACTER) >= 0) {
      throw new TypeConversionException("the text is not valid in this locale; set LC_ALL=C.UTF-8");
    }
    return argument;
  }
}
