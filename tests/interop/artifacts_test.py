"""HashiCorp's Nomad gives the results that the end-to-end tests expect for S3 and GCS artifacts.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, and SEAWEEDFS_BIN to `weed`, or the test is skipped."""

from commands_test import OTHER, main

from tasks import artifact_sources_test
from tasks import s3_test
import skips
from cloud_doubles import Double, Gcs


class ArtifactsTest(s3_test.S3Stage):
    def test_nomad_gives_the_same_files(self):
        self.start_seaweed()
        gcs = Gcs(self, artifact_sources_test.OBJECTS)
        # Keep the vendors' libraries away from the default metadata addresses.
        no_metadata = Double(self, lambda request: (404, ""))
        self.start(program=OTHER, passed={
            "AWS_ENDPOINT_URL_S3": self.url, "STORAGE_EMULATOR_HOST": gcs.url, "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": no_metadata.url, "GCE_METADATA_HOST": no_metadata.url.removeprefix("http://")})
        with self.subTest("S3"):
            self.expect(self.common_cases())
        with self.subTest("GCS"):
            self.expect(artifact_sources_test.gcs_cases("public"))


if __name__ == "__main__":
    if not s3_test.WEED:
        skips.skip_all("needs the program seaweedfs")
    main()
