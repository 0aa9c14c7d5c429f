package dev.ashlar.backup.s3;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;

/**
 * Substitution for native images, which leaves XML catalogs empty. A catalog only resolves DTDs and external entities,
 * which the SDK turns off for S3's responses. Its parser would bring SAX, XInclude and XML Schema into the executable.
 */
@TargetClass(className = "javax.xml.catalog.CatalogImpl")
final class WithoutXmlCatalogs {
    @Substitute
    void parse(String systemId) {}
}
